// Good backups and single faults of a volume, compared with the manifest that the real recorder has written of it.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { initDrill } from '../../../src/operations/init/init.ts';
import type { Judged } from '../../../src/pipeline/verify/application/findings.ts';
import { sha256 } from '../../../src/support/sha256.ts';
import { dumpOfShop } from '../../own-backup/support/dump.ts';
import { above, type ExpectedFinding, like } from '../../support/expected-finding.ts';
import { needs } from '../../support/needs.ts';
import { initRestic } from '../../support/restic.ts';
import { COPY, openVolume, PASSWORD, type Stored } from '../support/recorded-volume.ts';

/** All of it belongs to user 33, and is a year old. Picture 100 is 200 days old, and 299 is from yesterday. */
const FILES = String.raw`
echo '{"rules":["door"]}' >rules.json; echo '{"name":"hub"}' >package.json
echo '{"encryptionSecret":"made-up"}' >.runtime.json; echo '{"$":"9f2c41d07be4"}' >credentials.json
echo 'true' >hook.sh; chmod 755 hook.sh; touch .mounted; head -c 32 /dev/zero >unused.key
mkdir pictures spool themes themes/dark; echo 'body {}' >themes/dark/style.css
ln -s dark themes/current; ln -s dark/style.css themes/main.css
python3 -c '
import os, time
for n in range(100, 300):
    open(f"pictures/{n}.png", "w").write(str(n) * 9)
    os.utime(f"pictures/{n}.png", (time.time() - (300 - n) * 86400,) * 2)'
chown -hR 33:33 .; find . ! -name '*.png' -exec touch -h -d '1 year ago' {} +`;
/** Every file of it is in the sample of hashes. */
const FEW_FILES = `${FILES}; rm pictures/{1??,2[0-8]?}.png; touch -d '1 year ago' pictures`;

const CP = 'cp -a live backup/data';
const TAR: Stored = { ...COPY, path: '/data.tar' };
const ZIP: Stored = { ...COPY, path: '/data.zip' };
/** Changes a file of the copy, but neither its time nor its owner. */
const overwrite = (path: string, command: string): string =>
  `${CP}; ${command} >backup/data/${path}; touch -r live/${path} backup/data/${path}`;
const zero = (path: string): string => overwrite(path, `head -c $(stat -c%s live/${path}) /dev/zero`);

const fault = (code: string, params = {}): ExpectedFinding => ({ is: 'fault', code, params });
const remark = (code: string, files: number): ExpectedFinding => ({ is: 'remark', code, params: { files } });
const assumed = (files: number): ExpectedFinding => remark('files-assumed-deleted', files);
const missing = (path: string, files = 1): ExpectedFinding =>
  fault('production-files-missing', { path, files });

interface Row {
  readonly files?: string;
  /** What production does after the manifest, and then the backup job. */
  readonly job: string;
  readonly stored?: Stored;
  /** All of them, in any order. */
  readonly findings: readonly ExpectedFinding[];
}

const GOOD: Readonly<Record<string, Row>> = {
  'a copy': { files: FEW_FILES, job: CP, findings: [] },
  'a tar': { job: 'tar -cf backup/data.tar -C live .', stored: TAR, findings: [] },
  'a zip, which stores no owners': {
    job: 'cd live; zip -qry ../backup/data.zip .',
    stored: ZIP,
    findings: [],
  },
  'a clean-up of the oldest pictures': { job: `rm live/pictures/10[0-8].png; ${CP}`, findings: [assumed(9)] },
  'two deletions': { job: `rm live/pictures/{170,250}.png; ${CP}`, findings: [assumed(2)] },
  'a clean-up and two deletions': {
    job: `rm live/pictures/{10[0-8],170,250}.png; ${CP}`,
    findings: [assumed(11)],
  },
  'a clean-up, two deletions and five uploads that have ended, all in one directory': {
    files: `${FILES}; for n in 1 2 3 4 5; do echo part >pictures/upload-$n.png; done`,
    job: `rm live/pictures/{10[0-8],170,250,upload-?}.png; ${CP}`,
    findings: [assumed(16)],
  },
  'a spool directory that is emptied': {
    files: `${FILES}; for n in {1..20}; do echo mail >spool/$n; done`,
    job: `rm live/spool/*; ${CP}`,
    findings: [assumed(20)],
  },
  'a deleted symlink among others': {
    files: `${FILES}; ln -s dark themes/old`,
    job: `rm live/themes/old; ${CP}`,
    findings: [assumed(1)],
  },
  'a renamed directory with symlinks': {
    job: `mv live/themes live/looks; ${CP}`,
    findings: [remark('files-changed-after-manifest', 3)],
  },
  'an edit that shortens a file': {
    job: `echo '{}' >live/rules.json; ${CP}`,
    findings: [remark('files-assumed-edited', 1)],
  },
  'another group, which costs the owner nothing': {
    job: `${CP}; chgrp 0 backup/data/*.json`,
    findings: [remark('owners-differ-from-production', 3)],
  },
};

const FAULTY: Readonly<Record<string, Row>> = {
  'a directory whose files are replaced by a single one, which only a person can explain': {
    files: `${FILES}; for n in {1..20}; do echo mail >spool/$n; done; touch -d '2 days ago' spool/*`,
    job: `cat live/spool/* >live/all; rm live/spool/*; mv live/all live/spool/; ${CP}`,
    findings: [
      { is: 'doubt', code: 'production-directory-mostly-missing', params: { path: 'data/spool', files: 20 } },
      assumed(20),
    ],
  },
  'a job that copies `*` into a new directory, and so leaves out the hidden files': {
    job: 'install -d -o 33 -g 33 backup/data; cp -a live/* backup/data/',
    findings: [missing('data/.runtime.json'), missing('data/.mounted')],
  },
  'the only file of its kind, in a directory that has changed': {
    job: `${CP}; rm backup/data/hook.sh`,
    findings: [missing('data/hook.sh')],
  },
  'an excluded picture': {
    job: 'tar -cf backup/data.tar --exclude 170.png -C live .',
    stored: TAR,
    findings: [missing('data/pictures/…')],
  },
  'ten lost pictures beside a clean-up': {
    job: `rm live/pictures/10[0-8].png; ${CP}; rm backup/data/pictures/17?.png`,
    findings: [missing('data/pictures', 10), assumed(9)],
  },
  'credentials of null bytes': {
    job: zero('credentials.json'),
    findings: [fault('production-files-zeroed', { path: 'data/credentials.json' })],
  },
  'credentials of null bytes with a new time': {
    job: `${zero('credentials.json')}; touch backup/data/credentials.json`,
    findings: [fault('production-files-zeroed', { path: 'data/credentials.json' })],
  },
  'null bytes in a file that only its content shows to be secret': {
    files: FEW_FILES,
    job: zero('.runtime.json'),
    findings: [fault('production-files-zeroed', { path: 'data/.runtime.json' })],
  },
  'other contents of the same size': {
    files: FEW_FILES,
    job: overwrite('pictures/299.png', 'tr 2 3 <live/pictures/299.png'),
    findings: [fault('file-hash-differs-from-production', { files: 1 })],
  },
  'a job that skips symlinks': {
    job: `${CP}; find backup/data -type l -delete`,
    findings: [fault('production-symlinks-missing', { path: 'data/themes', files: 2 })],
  },
  'a job that follows symlinks': {
    job: 'tar -chf backup/data.tar --hard-dereference -C live .',
    stored: TAR,
    findings: [fault('production-symlinks-replaced', { path: 'data/themes', files: 2 })],
  },
  'a symlink with another target': {
    files: FEW_FILES,
    job: `${CP}; ln -sfn none backup/data/themes/current; touch -hr live/themes/current backup/data/themes/current`,
    findings: [fault('file-hash-differs-from-production', { files: 1 })],
  },
  'a copy without owners': {
    job: 'cp -r live backup/data',
    findings: [
      fault('production-access-lost', {
        path: 'data',
        files: 213,
        original: [33, 33, 0o755],
        restored: [0, 0, 0o755],
      }),
    ],
  },
  'a tar that gives all files to root': {
    job: 'tar -cf backup/data.tar --owner 0 --group 0 -C live .',
    stored: TAR,
    findings: [fault('production-access-lost', { path: 'data', files: 213 })],
  },
  "a top directory that has become root's": {
    job: `${CP}; chown 0:0 backup/data`,
    findings: [fault('production-access-lost', { path: 'data', files: 1 })],
  },
  'a script that is no longer executable': {
    job: `${CP}; chmod 644 backup/data/hook.sh`,
    findings: [fault('production-access-lost', { original: [33, 33, 0o755], restored: [33, 33, 0o644] })],
  },
};

function expectFindings({ findings }: Judged, expected: readonly ExpectedFinding[]): void {
  expect(findings).toEqual(expect.arrayContaining(expected.map(like)));
  expect(findings).toHaveLength(expected.length);
}

describe('compared with its manifest', needs('root', 'python3', 'zip', '7-Zip'), () => {
  test.for(Object.entries({ ...GOOD, ...FAULTY }))(
    '%s',
    async ([, { files = FILES, job, stored, findings }]) => {
      const volume = await openVolume(files);
      await volume.record();
      await volume.run(job);
      expectFindings(await volume.compare(stored), findings);
    },
  );
});

describe.for(['GNU', 'BusyBox'] as const)('with %s', needs('root', 'python3', 'busybox'), (programs) => {
  test('the manifest confirms no guess of a short file, and still finds that it is damaged', async () => {
    const volume = await openVolume(
      `${FEW_FILES}; printf hunter2 >login; seq 200 >long; touch -d '1 year ago' login long`,
      programs,
    );
    await volume.record();
    const { hashes, checksums } = (await volume.read()).mounts[0] ?? expect.fail('no mount');
    expect(hashes.map(([path]) => path).toSorted()).toEqual(['long', 'themes/current', 'themes/main.css']);
    expect(checksums).toContainEqual(['login', sha256('hunter2').slice(0, 2)]);
    await volume.run(overwrite('login', 'printf hunter3'));
    expectFindings(await volume.compare(), [fault('file-hash-differs-from-production')]);
  });

  test('the manifest has symlinks and owners, and says which secret files have data, without their hashes', async () => {
    const volume = await openVolume(
      String.raw`${FEW_FILES}; printf '\0\n' >newline.key; printf '\0\0\377' >late.key`,
      programs,
    );
    await volume.record();
    const { hashes, nonZero = [] } = (await volume.read()).mounts[0] ?? expect.fail('no mount');
    const secrets = ['.runtime.json', 'credentials.json', 'late.key', 'newline.key'];
    expect(nonZero.toSorted()).toEqual(secrets);
    expect(hashes.filter(([path]) => [...secrets, 'unused.key'].includes(path))).toEqual([]);
    expect(hashes).toContainEqual(['themes/current', sha256('dark\n')]);
    await volume.run('cp -rL live backup/data');
    expectFindings(await volume.compare(), [
      fault('production-symlinks-replaced', { files: 2 }),
      fault('production-access-lost', { original: [33, 33, 0o755] }),
    ]);
  });
});

describe('the next manifest decides', needs('root', 'python3'), () => {
  const NIGHTS = {
    'a picture that was really deleted': ['', `rm -f live/pictures/170.png; ${CP}`, []],
    'a picture that the job leaves out': [
      '',
      `${CP}; rm backup/data/pictures/170.png`,
      [missing('data/pictures/…')],
    ],
    'a picture that the job leaves out, beside an older one that was deleted': [
      '',
      `rm -f live/pictures/150.png; ${CP}; rm backup/data/pictures/170.png`,
      [missing('data/pictures/…')],
    ],
    'a database that is written all the time, and that the job leaves out': [
      'echo rows >live/state.bolt; touch -d "-$((night * 10)) seconds" live/state.bolt',
      `${CP}; rm backup/data/state.bolt`,
      [missing('data/state.bolt')],
    ],
    'a file that the job truncates': [
      '',
      `${CP}; truncate -s 5 backup/data/pictures/170.png`,
      [fault('files-smaller-than-production', { files: 1 })],
    ],
  } as const;

  test.for(Object.entries(NIGHTS))('%s', async ([, [before, job, findings]]) => {
    const volume = await openVolume(FILES);
    const drill = async (night: number): Promise<Judged> => {
      await volume.run(`rm -rf backup/data; night=${night}; ${before}`);
      await volume.record();
      await volume.run(job);
      return volume.compare();
    };
    expect((await drill(1)).findings).toMatchObject([
      { code: expect.stringMatching(/^files-assumed-/) as string },
    ]);
    expectFindings(await drill(2), findings);
  });
});

describe('a backup source', needs('root', 'python3'), () => {
  test('restic carries symlinks and owners', needs('restic'), async () => {
    const volume = await openVolume(FILES);
    await initRestic(join(volume.base, 'restic'), PASSWORD);
    await volume.run(`echo RESTIC_PASSWORD=${PASSWORD} >restic.env`);
    await volume.record();
    const after = async (job: string): Promise<Judged> => {
      await volume.run(`${job}; restic --quiet --no-cache --repo restic backup "$PWD/live"`);
      return volume.compare({
        from: { restic: 'restic', env: 'restic.env' },
        path: join(volume.base, 'live'),
      });
    };
    expectFindings(await after('true'), []);
    expectFindings(await after('chown 0 live/rules.json'), [fault('production-access-lost', { files: 1 })]);
  });

  test('a remote directory carries neither, so they are not compared', needs('rclone'), async () => {
    const volume = await openVolume(FILES);
    await volume.record();
    await volume.run('rclone --quiet copy --skip-links live backup/data');
    const judged = await volume.compare({
      ...COPY,
      from: { directory: `rclone::local:${volume.base}/backup` },
    });
    expectFindings(judged, [remark('symlinks-not-compared', 2)]);
    expect(judged.excluded).toMatchObject([{ count: 2 }]);
    expect(judged.detail).toContain('the owners of 208 were not compared');
  });
});

describe('a manifest of 0.3.0', needs('root', 'python3'), () => {
  /** Removes what that version did not record. */
  const AS_FORMAT_1 = String.raw`zcat backup/manifest.json.gz | grep -v '"symlink"\]' |
    sed -E 's/manifest":2/manifest":1/; s/,\[[0-9,]+\]\]/]/; s/,"nonZero":\[[^]]*\]//' | gzip >old; mv old backup/manifest.json.gz`;

  test.for([
    ['has no symlinks and owners to compare', 'cp -r live backup/data; find backup -type l -delete', []],
    [
      'leaves open whether credentials of null bytes are damaged',
      zero('credentials.json'),
      [{ is: 'doubt', code: 'secret-files-may-be-zeroed', params: { path: 'data/credentials.json' } }],
    ],
  ] as const)('%s', async ([, job, findings]) => {
    const volume = await openVolume(`${FILES}; rm unused.key`);
    await volume.record();
    await volume.run(`${AS_FORMAT_1}; ${job}`);
    expectFindings(await volume.compare(), findings);
  });
});

describe('the minimums that `init` writes', needs('root', 'python3'), () => {
  const COMPOSE = `{ name: NAME, volumes: { data: {}, db: {} }, services: {
    web: { image: "IMAGE", volumes: ["data:/data"] },
    db: { image: "postgres:17", volumes: ["db:/var/lib/postgresql/data"] } } }`;

  async function floorsAfter(job: string, project = 'shop'): Promise<number[]> {
    const volume = await openVolume(FILES);
    await volume.record();
    await volume.run(`echo '${COMPOSE.replace('NAME', project).replace('IMAGE', `${project}/web:1`)}' >compose.yml
      cp -a live backup/${project}_data; ${job}`);
    await writeFile(join(volume.base, 'backup/shop.sql'), dumpOfShop());
    const options = { project: volume.base, compose: true, from: join(volume.base, 'backup') };
    const { file } = await initDrill([join(volume.base, 'compose.yml')], options);
    const drill = parse(await readFile(file, 'utf8')) as { expect: { 'at-least'?: number }[] };
    return drill.expect.flatMap((one) => one['at-least'] ?? []);
  }

  test('ask only for one row if a manifest records the project', async () => {
    expect(await floorsAfter('')).toEqual([1]);
  });

  test.for([
    ['without a manifest', 'rm backup/manifest.json.gz', 'shop'],
    ['with a damaged one', 'truncate -s 200 backup/manifest.json.gz', 'shop'],
    ['with that of another project', '', 'wiki'],
  ] as const)('are a tenth of the rows and pictures %s', async ([, job, project]) => {
    expect(await floorsAfter(job, project)).toEqual([above(1), 20]);
  });
});
