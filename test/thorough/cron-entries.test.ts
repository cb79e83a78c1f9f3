// What the drill makes of a crontab, beside what the real daemons do with it: Debian's cron and BusyBox's crond, in namespaces of their own.
import { chmod, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { listCrontabs, listEntries } from '../../src/pipeline/backup/job/cron/entries.ts';
import {
  readScheduler,
  type RunAs,
  type Scheduler,
} from '../../src/pipeline/backup/job/cron/read-scheduler.ts';
import { selectEntry } from '../../src/pipeline/backup/job/cron/run-entry.ts';
import { unpackPackage } from '../support/debian-package.ts';
import { createJobProject } from '../support/job-project.ts';
import { needs } from '../support/needs.ts';
import { childrenOf } from '../support/processes.ts';

const { home, write } = await createJobProject();
await chmod(home, 0o755);

/** Writes what an entry has got to a file with the name of its first argument. */
const PROBE = `#!/bin/sh
{ /usr/bin/id -un; pwd; echo "$@"; /usr/bin/env | /bin/grep -v '^_=\\|^SHLVL=\\|PWD=' | /usr/bin/sort; /bin/cat; } >/run/seen/.$1
/bin/mv /run/seen/.$1 /run/seen/$1
`;

const START = `layer() { mkdir "/run/$1" "/run/$1-work"; mount -t overlay overlay -o "lowerdir=$2,upperdir=/run/$1,workdir=/run/$1-work" "$3"; }
mount -t tmpfs tmpfs /run; mount -t tmpfs tmpfs /var/spool; mkdir -m 777 /run/seen
layer etc "$0/files/etc:$1/etc:/etc" /etc
mount -t tmpfs tmpfs /etc/cron.d; cp -r "$0/files/etc/cron.d/." /etc/cron.d
echo 'ann:x:4321:4321::/tmp:/bin/sh' >>/etc/passwd; echo 'ann:*:19000::::::' >>/etc/shadow
install -m 755 "$0/probe" /run/probe
mkdir -p /var/spool/cron/crontabs; install -m 600 "$0/files/root" /var/spool/cron/crontabs/root
shift; exec "$@"`;

/** @returns the daemon, and what each entry has got from it and from the drill */
async function runBoth(
  name: string,
  program: readonly string[],
  files: Readonly<Record<string, string>>,
  started: readonly string[],
) {
  await write(`${name}/probe`, PROBE);
  for (const [path, text] of Object.entries({ 'etc/crontab': '', ...files }))
    await write(`${name}/files/${path}`, text);
  const root = await unpackPackage(name, home);
  await execa('mkdir', ['-p', join(root, 'etc')]);
  const [path = '', ...args] = program;
  const spaces = ['--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const daemon = execa(
    'unshare',
    [...spaces, 'sh', '-ec', START, join(home, name), root, root + path, ...args],
    {
      env: { PATH: '/usr/sbin:/usr/bin:/sbin:/bin', OF_CONTAINER: 'two words', HOME: '/root' },
      extendEnv: false,
      reject: false,
      stdin: 'ignore',
    },
  );
  onTestFinished(() => void daemon.kill('SIGKILL'));
  const pid = await vi.waitUntil(async () => (await childrenOf(daemon.pid ?? 0))[0]?.pid, 10_000);
  const inside = ['--target', String(pid), '--mount', '--pid'];
  const readSeen = async (): Promise<Record<string, string>> => {
    const directory = `/proc/${pid}/root/run/seen`;
    const names = (await readdir(directory).catch(() => [])).filter((one) => !one.startsWith('.'));
    return Object.fromEntries(
      await Promise.all(
        names.map(async (one) => [one, await readFile(join(directory, one), 'utf8')] as const),
      ),
    );
  };
  await expect.poll(async () => Object.keys(await readSeen()).sort(), { timeout: 100_000 }).toEqual(started);
  const run: RunAs = async (_user, script, ...words) =>
    (await execa('nsenter', [...inside, 'sh', '-c', script, 'sh', ...words], { stripFinalNewline: false }))
      .stdout;
  const scheduler = (await readScheduler(run)) as Scheduler;
  const real = await readSeen();
  process.kill(pid, 'SIGSTOP');
  await run('0:0', 'rm /run/seen/*');
  const read = listCrontabs(scheduler).filter(({ ignored }) => ignored === undefined);
  for (const { user, shell, command, directory, environment, input } of read.flatMap((one) =>
    listEntries(scheduler, one),
  )) {
    const id = user === 'ann' ? '4321' : '0';
    const asUser = [`--setuid=${id}`, `--setgid=${id}`, `--wdns=${directory}`];
    await execa('/usr/bin/nsenter', [...inside, ...asUser, shell, '-c', command], {
      env: environment,
      extendEnv: false,
      // With a socket as its input, bash would read .bashrc.
      ...(input ? { input } : { stdin: 'ignore' }),
    });
  }
  return { scheduler, real, drilled: await readSeen() };
}

describe(
  'an entry gets the same user, directory, arguments, variables and input',
  needs('root', 'apt-get', 'unshare'),
  () => {
    test("as from Debian's cron", async () => {
      const { scheduler, real, drilled } = await runBoth(
        'cron',
        ['/usr/sbin/cron', '-f'],
        {
          'etc/environment':
            'PATH=/opt/bin:/bin\nHOME=/srv\nexport QUOTED="a b"\nCUT=pass#word\nBOTH=of-pam\n# OFF=1\n',
          'etc/default/locale': 'LANG=C.UTF-8\n',
          'etc/cron.d/shop': [
            '@reboot root /run/probe first $BOTH',
            'BOTH = " of crontab "',
            'RAW=$HOME/x # y',
            'SHELL=/bin/bash',
            String.raw`@reboot ann /run/probe second ${'${BASH:+bash}'} \%F %line%another`,
            '',
          ].join('\n'),
          'etc/cron.d/with.dot': '@reboot root /run/probe dotted\n',
          'etc/cron.d/unended': '@reboot root /run/probe unended',
          'etc/cron.d/userless': '@reboot /run/probe userless\n',
          root: 'PATH=/bin\n@reboot /run/probe third\n',
        },
        ['first', 'second', 'third'],
      );
      expect(drilled).toEqual(real);
      expect(real['first']).not.toContain('OF_CONTAINER');
      expect(selectEntry(scheduler, 'second').user).toBe('ann');
      expect(() => selectEntry(scheduler, 'dotted')).toThrow(/never starts .* a dot/);
      expect(() => selectEntry(scheduler, 'unended')).toThrow(/never starts .* newline/);
      expect(() => selectEntry(scheduler, 'userless')).toThrow(/never starts .* a user/);
      expect(() => selectEntry(scheduler, 'probe')).toThrow(/several entries/);
      expect(() => selectEntry(scheduler, 'fourth')).toThrow(/no crontab/);
    });

    test("as from BusyBox's crond", async () => {
      const { scheduler, real, drilled } = await runBoth(
        'busybox-static',
        ['/bin/busybox', 'crond', '-f'],
        {
          'etc/environment': 'OF_PAM=1\n',
          'etc/cron.d/shop': '* * * * * root /run/probe system\n',
          root: '* * * * * /run/probe first %F\nOTHER=1\nSHELL=/bin/sh\n* * * * * /run/probe second',
        },
        ['first', 'second'],
      );
      expect(drilled).toEqual(real);
      expect(real['first']).toContain('OF_CONTAINER=two words');
      expect(() => selectEntry(scheduler, 'system')).toThrow(/never starts .* only the crontabs of users/);
    });
  },
);
