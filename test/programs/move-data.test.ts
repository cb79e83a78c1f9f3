// The program that sets data aside and puts it back, on real file systems.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { readProgram } from '../../src/restorer/aside/move-data.ts';
import { needs } from '../support/needs.ts';

const FUNCTIONS = `run() { python3 -c "$PROGRAM" "$@" --root=/ --state="$PWD/state" --name="$PWD/data" --path="$PWD/data" --beside; }
fill() {
  mkdir -p data/sub/empty; echo one >data/sub/$'line\\nbreak \\xff'; echo two >data/-b; ln data/-b data/hard; ln -s /nowhere data/link
  mkfifo data/pipe; truncate --size 20M data/sparse; chown -Rh 33:44 data; chmod 2750 data data/sub
}
describe() { (cd "$1"; find . -printf '%p %y %U:%G %m %l\\n' -type f -printf '%p %n %T@\\n' -exec md5sum {} + | sort); }
# Breaks the program in one place.
patched() { PROGRAM=\${PROGRAM/"$1"/"$2"} run "\${@:3}"; }
mkdir data state`;

async function inSandbox(script: string): Promise<string> {
  const cwd = await mkdtemp(join(tmpdir(), 'swarm-drill-move-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const options = { cwd, all: true, env: { PROGRAM: readProgram() } } as const;
  const { all } = await execa('unshare', ['--mount', 'bash', '-ec', `${FUNCTIONS}\n${script}`], options);
  return all.replaceAll(`${cwd}/`, '');
}

const ON_OTHER_DISK = 'mount -t tmpfs tmpfs data';

describe('moving data', needs('root', 'Linux', 'python3'), () => {
  test.for([
    ['by a rename', '', 'data.aside-1', 'data.aside-2'],
    ['by a copy', ON_OTHER_DISK, 'state/aside-1/data', 'state/aside-2/data'],
  ])('sets every kind of file aside %s, and puts it back once', async ([, prepare, aside, since]) => {
    const said = await inSandbox(`${prepare}
fill; describe data >before; run clear --attempt=1; ls -A data; describe ${aside} | diff before -
echo later >data/-b; chmod 777 data
for attempt in 2 3; do run put-back --attempt=$attempt --since=1; describe data | diff before -; done
cat ${since}/*; run show`);
    expect(said).toBe(`later\nset aside: ${since} (from data)`);
  });

  test('archives the listed files of an export, names those that it lacks, and keeps nothing of a truncated one', async () => {
    const said =
      await inSandbox(`fill; echo image >data/other; tar -C data -cf export.tar -- -b hard link other sub
save() { { printf '%s\\n' /-b /hard /link /sub /sub/line /gone ''; cat; } | python3 -c "$PROGRAM" save-files --root=/ --state="$PWD/state" --name=web "$@"; }
head -c 514 export.tar | (save --attempt=1) 2>/dev/null || find state -type f
save --attempt=2 <export.tar; tar -tf state/aside-2/*.tar 2>/dev/null`);
    expect(said.split('\n')).toEqual([
      '/gone',
      '-b',
      'hard',
      'link',
      'sub/',
      expect.stringMatching(/^sub.line/),
    ]);
  });

  test('keeps an original whose copy differs', async () => {
    const said = await inSandbox(`${ON_OTHER_DISK}; echo abc >data/a
patched 'writer.write(chunk)' 'writer.write(chunk.upper())' clear --attempt=1 2>/dev/null || cat data/a`);
    expect(said).toBe('abc');
  });

  test.for([
    ['renames', '', 'os.rename(path, to)'],
    ['copies', ON_OTHER_DISK, 'writer.truncate()'],
    ['removes the originals', ON_OTHER_DISK, 'os.unlink(path)'],
  ])('puts everything back after a kill while it %s', async ([, prepare, call]) => {
    const said = await inSandbox(`${prepare}
fill; describe data >before; patched '${call}' '${call}; os._exit(9)' clear --attempt=1 || echo killed
run clear --attempt=2; echo restored >data/new; run put-back --attempt=3 --since=1 --since=2; describe data | diff before -`);
    expect(said).toBe('killed');
  });

  test('changes nothing without space, and then has nothing to put back', async () => {
    const said =
      await inSandbox(`${ON_OTHER_DISK}; mount -t tmpfs -o size=1m tmpfs state; head -c 3M /dev/urandom >data/a
run clear --attempt=1 || echo $?; run put-back --attempt=2 --since=1; stat --format=%s data/a`);
    expect(said).toMatch(/^data: a copy needs 3 MB, .*\n3\n3145728$/);
  });

  test('keeps an original whose extended attributes the other disk cannot store', async () => {
    const said = await inSandbox(`mount --bind data data; mount -t ramfs ramfs state; touch data/a
python3 -c 'import os; os.setxattr("data/a", "user.owner", b"ann")'; run clear --attempt=1 || echo $?; ls data`);
    expect(said).toBe('data: could not copy an extended attribute: Operation not supported\n3\na');
  });

  test('keeps an original whose copy has not reached the disk', async () => {
    const said = await inSandbox(`${ON_OTHER_DISK}; echo abc >data/a
patched 'os.fsync(second.fileno())' 'raise OSError(errno.EIO, "write failed")' clear --attempt=1 || cat data/a`);
    expect(said).toBe('data: write failed\nabc');
  });

  test('refuses a rollback without space for a copy, and needs none for a rename', async () => {
    const prepare = `mount -t tmpfs -o size=1m tmpfs state; echo old >data/a; run clear --attempt=1; head -c 3M /dev/urandom >data/a
check() { run check-rollback --since=1 --item="$PWD/data"; }`;
    expect(await inSandbox(`${prepare}; check`)).toBe('');
    const said = await inSandbox(`${ON_OTHER_DISK}; ${prepare}
check || echo $?; stat --format=%s data/a; cat state/aside-1/data/a; mount -o remount,size=4m state; check`);
    expect(said).toMatch(/^data: a copy needs 3 MB, .*\n3\n3145728\nold$/);
  });

  test('skips a journal entry that a parallel command removes after it was listed', async () => {
    const said = await inSandbox(`echo old >data/a; mkdir state/journal
patched 'sorted(os.listdir(self.journal))' '["removed.json"]' clear --attempt=1; cat data.aside-1/a`);
    expect(said).toBe('old');
  });

  test('refuses another directory than the plan saw, and a mounted disk unless that stays', async () => {
    const said =
      await inSandbox(`mkdir -p data/in/disk; mount -t tmpfs tmpfs data/in/disk; touch data/in/a data/in/disk/b
run clear --attempt=1 --seen=1:1 || run clear --attempt=1 || run clear --attempt=1 --keep=in/disk; find data* -type f`);
    expect(said.split('\n')).toEqual([
      'data is not the directory that the plan inspected',
      'another file system is mounted at data/in/disk: unmount it first',
      'data/in/disk/b',
      'data.aside-1/in/a',
    ]);
  });
});
