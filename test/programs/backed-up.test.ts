// Compose files that come from the backup: they are read as Docker reads them, and can't make this machine read or run anything.
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { stringify } from 'yaml';
import type { BackupPlan } from '../../src/drill/stored-plan.ts';
import { loadDrillFile, readOf } from '../../src/drill-kinds/backup-drill.ts';
import { hereOf, type StackFacts } from '../../src/project/compose/facts.ts';
import type { Overrides } from '../../src/project/drill-file/overrides.ts';
import { loadDrills } from '../../src/runner/select/drill-files.ts';
import { describeError } from '../../src/support/errors.ts';
import { needs } from '../support/needs.ts';
import { MAIN } from '../support/program.ts';

const OF_THIS_MACHINE = 'only-this-machine-has-it';
const web = { image: 'web:1', volumes: ['./data:/data'] };

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-backed-up-'));
  await write({
    'private.env': `LEAK=${OF_THIS_MACHINE}\n`,
    'private.yml': { services: { leak: { image: OF_THIS_MACHINE } } },
    'bk/opt/shop/data/a.txt': 'a',
  });
});
afterEach(() => rm(home, { recursive: true }));

async function write(files: Record<string, string | object>, folder = ''): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(home, folder, name)), { recursive: true });
    await writeFile(join(home, folder, name), typeof content === 'string' ? content : stringify(content));
  }
}

async function load(files: Record<string, string | object>, fields: object = {}, overrides: Overrides = {}) {
  await write(files, 'bk/opt/shop');
  await write({
    'drills/shop.drill.yml': {
      ...('stack' in fields ? {} : { compose: 'backup:/opt/shop/compose.yml' }),
      from: { directory: '../bk' },
      restore: { './data': { files: '/opt/shop/data' } },
      ...fields,
    },
  });
  return loadDrillFile(join(home, 'drills/shop.drill.yml'), overrides);
}

const read = async (...given: Parameters<typeof load>) =>
  readOf(await load(...given))?.stacks[0] as StackFacts;
/** All that the drill has read, or why it has not. */
const outcome = (...given: Parameters<typeof load>): Promise<string> =>
  read(...given).then((stack) => JSON.stringify(stack), describeError);

describe('compose files in the backup', needs('root', 'GNU tar'), () => {
  test('are read with .env, override, include, extends, env files and secrets, at the paths of their machine', async () => {
    const stack = await read({
      'compose.yml': {
        include: ['parts/db.yml'],
        services: {
          web: {
            ...web,
            image: 'web:${TAG}',
            env_file: ['/opt/shop/web.env', { path: 'no.env', required: false }],
            secrets: ['key'],
          },
          job: { extends: { file: 'parts/base.yml', service: 'base' } },
        },
        secrets: { key: { file: './key' } },
      },
      'compose.override.yml': 'services:\n  web:\n    ports: !override ["80:80"]\n',
      'parts/db.yml': { services: { db: { image: 'db:${DB}', env_file: '../web.env' } } },
      'parts/.env': 'DB=7',
      'parts/base.yml': { services: { base: { image: 'job:1' } } },
      '.env': 'TAG=2\r\n',
      'web.env': 'COLOUR=red',
      key: 'the key',
    });
    expect(stack).toMatchObject({ name: 'shop', problems: [], project: { folder: '/opt/shop' } });
    expect(stack.services.map(({ image }) => image).sort()).toEqual(['db:7', 'job:1', 'web:2']);
    expect(stack.services.find(({ name }) => name === 'web')).toMatchObject({
      environment: { COLOUR: 'red' },
      mounts: [{ source: '/opt/shop/data' }],
      ports: [{ published: 80 }],
      position: { file: '/opt/shop/compose.yml' },
    });
    expect(await readFile(hereOf(stack, stack.secrets[0]?.file ?? ''), 'utf8')).toBe('the key');
    expect(await readFile(hereOf(stack, '/opt/shop/compose.yml'), 'utf8')).toContain('- /opt/shop/web.env');
  });

  test('may name their files with variables, and be symlinks to other files of the backup', async () => {
    await write({
      'bk/opt/shared.env': 'DIR=/opt/shop\nHOST=web-1',
      'bk/opt/shop/web-1/db.yml': { services: { db: { image: 'db:1' } } },
    });
    await symlink('/opt/shared.env', join(home, 'bk/opt/shop/.env'));
    const files = {
      'compose.yml': { include: ['$HOST/db.yml'], services: { web: { ...web, env_file: '${DIR}/web.env' } } },
      'web.env': 'A=1',
    };
    expect(await outcome(files)).toMatch(/the project reads \/opt\/shared\.env/);
    const stack = await read(files, { allow: { '/opt/shared.env': 'all projects share it' } });
    expect(stack.services.map(({ name, environment }) => [name, environment]).sort()).toEqual([
      ['db', {}],
      ['web', { A: '1' }],
    ]);
  });

  test('may be those of a stack, with its variables', async () => {
    const stack = await read(
      {
        'stack.yml': { services: { web: { ...web, image: 'web:${TAG}', env_file: 'web.env' } } },
        'web.env': 'A=1',
        'shop.env': 'TAG=3',
      },
      { stack: { shop: 'backup:/opt/shop/stack.yml' }, env: 'backup:/opt/shop/shop.env' },
    );
    expect(stack.services).toMatchObject([
      { image: 'web:3', environment: { A: '1' }, mounts: [{ source: '/opt/shop/data' }] },
    ]);
  });

  test('are those of the night that --at names', async () => {
    for (const [day, tag] of [
      ['2026-01-10', 'old'],
      ['2026-01-11', 'new'],
    ] as const) {
      await write(
        { 'compose.yml': { services: { web: { ...web, image: `web:${tag}` } } }, 'data/a': 'a' },
        'night/shop',
      );
      await execa('sh', ['-ec', `mkdir -p tars; tar -C night --mtime=${day} -cf tars/all-${day}.tar shop`], {
        cwd: home,
      });
    }
    const fields = { compose: 'backup:/shop/compose.yml', from: { archives: '../tars' } };
    expect((await read({}, fields)).services[0]?.image).toBe('web:new');
    const at = '2026-01-10';
    expect((await read({}, fields, { at })).services[0]?.image).toBe('web:old');

    const definition = JSON.stringify({ ...fields, restore: { './data': { files: '/shop/data' } } });
    const text = `import { backupDrill } from 'swarm-drill';\nexport default backupDrill(${definition});`;
    await write({ 'drills/old.drill.ts': text, 'drills/new.drill.ts': text });
    const imagesOf = async (name: string, overrides: Overrides) =>
      (await loadDrills({ name, file: join(home, `drills/${name}.drill.ts`) }, overrides))[0]?.plan.images;
    expect(await Promise.all([imagesOf('old', { at }), imagesOf('new', {})])).toEqual([
      expect.arrayContaining([expect.objectContaining({ name: 'web:old' })]),
      expect.arrayContaining([expect.objectContaining({ name: 'web:new' })]),
    ]);

    await write({
      'drills/library.mjs': `export { backupDrill } from '${import.meta.resolve('../../src/index.ts')}';`,
      'drills/indirect.drill.ts': text.replace('swarm-drill', './library.mjs'),
    });
    await expect(imagesOf('indirect', { at })).rejects.toThrow("so --at can't reach it");
  });

  test('are looked up with --at before `watch` opens a lab for their images', async () => {
    await load({ 'compose.yml': { services: { web } } });
    const { exitCode, stderr } = await execa(
      process.execPath,
      [MAIN, 'watch', 'shop', '--at', '2001-01-01'],
      {
        cwd: home,
        env: { DOCKER_HOST: `unix://${home}/missing.sock` },
        reject: false,
      },
    );
    expect({ exitCode, stderr }).toEqual({
      exitCode: 64,
      stderr: expect.stringContaining('--at 2001-01-01'),
    });
  });

  test('get the image that --image names, for which no substitute may be used', async () => {
    const files = { 'compose.yml': { services: { web } } };
    const { plan } = await load(files, {}, { images: { web: 'web:2' } });
    expect(plan).toMatchObject({ upgrade: [{ from: 'web:1', to: 'web:2' }] });
    expect(plan.images).toContainEqual(expect.objectContaining({ name: 'web:2', isExact: true }));
    expect((await load(files)).plan).not.toHaveProperty('upgrade');
  });

  test.for([
    ['the compose file', {}, /no \/opt\/shop\/compose\.yml/],
    [
      'an env file',
      { 'compose.yml': { services: { web: { ...web, env_file: 'web.env' } } } },
      /needs \/opt\/shop\/web\.env/,
    ],
  ] as const)('are a finding where the backup lacks %s', async ([, files, reason]) => {
    const plan = (await load(files)).plan as BackupPlan;
    await expect(plan.find({ at: undefined })).rejects.toMatchObject({
      blame: 'finding',
      message: expect.stringMatching(reason),
    });
    expect(await plan.check?.()).toMatchObject([{ state: 'missing' }]);
  });

  describe('read nothing of this machine through', () => {
    const up = (name: string): string => `${'../'.repeat(12)}${home.slice(1)}/${name}`;
    const withWeb = (fields: object, top: object = {}) => ({
      'compose.yml': { services: { web: { ...web, ...fields } }, ...top },
    });
    const lacks = /the project needs/;
    const noPath = /refers to a file that the drill cannot locate/;
    const WAYS: Record<string, () => readonly [Record<string, string | object>, RegExp]> = {
      env_file: () => [withWeb({ env_file: `${home}/private.env` }), lacks],
      'env_file with ../': () => [withWeb({ env_file: up('private.env') }), noPath],
      'env_file with a variable': () => [
        { ...withWeb({ env_file: '${F}' }), '.env': `F=${home}/private.env` },
        lacks,
      ],
      'a variable whose value has another one': () => [
        { ...withWeb({ env_file: '${F}' }), '.env': `G=${home}/private.env\nF='$G'` },
        noPath,
      ],
      'a variable that only this machine has': () => [
        withWeb({ env_file: '$HOME/private.env' }),
        /uses the variable HOME, which has no value/,
      ],
      'the home directory': () => [
        withWeb({ env_file: '~/private.env' }),
        /uses the variable HOME, which has no value/,
      ],
      label_file: () => [withWeb({ label_file: `${home}/private.env` }), lacks],
      include: () => [withWeb({}, { include: [`${home}/private.yml`] }), lacks],
      'include in capitals': () => [withWeb({}, { include: [{ PATH: `${home}/private.yml` }] }), lacks],
      'include of a repository': () => [withWeb({}, { include: ['https://git.invalid/a.git'] }), noPath],
      'an included file': () => [
        { ...withWeb({}, { include: ['a.yml'] }), 'a.yml': { include: [`${home}/private.yml`] } },
        lacks,
      ],
      extends: () => [withWeb({ extends: { file: `${home}/private.yml`, service: 'leak' } }), lacks],
      'a secret': () => [
        withWeb({ secrets: ['a'] }, { secrets: { a: { file: `${home}/private.env` } } }),
        lacks,
      ],
      'an anchor': () => [
        {
          'compose.yml': `x-a: &a { env_file: ${home}/private.env }\nservices:\n  web: { <<: *a, image: a }`,
        },
        lacks,
      ],
      'a line end of YAML 1.1': () => [
        { 'compose.yml': `#\u0085include: [${home}/private.yml]\nservices: { web: { image: a } }` },
        /unusual line end/,
      ],
      'a key in base64': () => [
        { 'compose.yml': `!!binary aW5jbHVkZQ==: [${home}/private.yml]\nservices: { web: { image: a } }` },
        /not a plain string/,
      ],
      COMPOSE_FILE: () => [{ ...withWeb({}), '.env': `COMPOSE_FILE=compose.yml:${home}/private.yml` }, lacks],
      COMPOSE_ENV_FILES: () => [
        { ...withWeb({}), '.env': `COMPOSE_ENV_FILES=${home}/private.env` },
        /has COMPOSE_ENV_FILES/,
      ],
    };
    test.for(Object.entries(WAYS))('%s', async ([, way]) => {
      const [files, reason] = way();
      const said = await outcome(files);
      expect(said).toMatch(reason);
      expect(said).not.toContain(OF_THIS_MACHINE);
    });

    test('a link, or a folder that is one', async () => {
      await symlink(join(home, 'private.env'), join(home, 'bk/opt/shop/link.env'));
      await symlink(home, join(home, 'bk/opt/shop/out'));
      expect(await outcome(withWeb({ env_file: 'link.env' }))).toMatch(/link\.env in .* is a symlink/);
      expect(await outcome(withWeb({ env_file: 'out/private.env' }))).toMatch(/lacks it/);
    });

    test('a symlink that the drill names in `env`', async () => {
      await symlink(join(home, 'private.env'), join(home, 'bk/opt/shop/stack.env'));
      const said = await outcome(withWeb({ image: '${LEAK}' }), { env: 'backup:/opt/shop/stack.env' });
      expect(said).toMatch(/stack\.env in .* is a symlink/);
      expect(said).not.toContain(OF_THIS_MACHINE);
    });

    test('a path that the backup and this machine both have', async () => {
      await write({ [`bk${home}/private.env`]: 'LEAK=of-the-backup' });
      const files = withWeb({ env_file: `${home}/private.env` });
      expect(await outcome(files)).toMatch(/the project reads .*private\.env[^]*allow:/);
      const stack = await read(files, { allow: { [`${home}/private.env`]: 'shared' } });
      expect(stack.services[0]?.environment).toEqual({ LEAK: 'of-the-backup' });
    });

    test('a build', async () => {
      await write({ Dockerfile: `FROM ${OF_THIS_MACHINE}` });
      expect((await read(withWeb({ build: home }))).services[0]?.inProject?.built).toEqual({
        mayBePulled: true,
        from: undefined,
      });
    });

    test('variables that Docker itself would get', async () => {
      const fields = { env: 'backup:/opt/shop/stack.env' };
      const files = { 'stack.env': 'LD_PRELOAD=/x.so\nDOCKER_HOST=unix:///none\nTAG=2' };
      expect(readOf(await load({ ...withWeb({}), ...files }, fields))?.env).toEqual({ TAG: '2' });
      expect(await outcome({ ...withWeb({ image: 'web:${LD_PRELOAD:-1}' }), ...files }, fields)).toMatch(
        /need LD_PRELOAD, but swarm-drill ignores this variable/,
      );
    });

    test.for([{}, { stack: { shop: 'backup:/opt/shop/compose.yml' } }])(
      'an env file that refers to a variable of this process (%j)',
      async (kind) => {
        vi.stubEnv('PRIVATE_VALUE', OF_THIS_MACHINE);
        onTestFinished(() => void vi.unstubAllEnvs());
        const files = { ...withWeb({ environment: ['LEAK'] }), 'shop.env': 'LEAK=x${PRIVATE_VALUE:-}' };
        const stack = await read(files, { ...kind, env: 'backup:/opt/shop/shop.env' });
        expect(stack.services[0]?.environment).toEqual({ LEAK: 'x' });
      },
    );
  });

  test.for([
    [{ privileged: true }, 'tool is privileged', 'tool'],
    [{ devices: ['/dev/sda:/dev/sda'] }, 'tool uses devices', 'tool'],
    [{ volumes: ['/var/run/docker.sock:/s'] }, 'tool has access to the Docker socket', 'tool'],
    [{ cap_add: ['CHOWN', 'SYS_ADMIN'] }, 'tool has SYS_ADMIN', 'tool'],
    [{ pid: 'host' }, 'tool shares a namespace', 'tool'],
    [
      { volumes: ['/etc/cron.d:/c', '/etc/localtime:/etc/localtime:ro'] },
      'tool mounts /etc/cron.d',
      '/etc/cron.d',
    ],
    [{ volumes: ['../../root:/c'] }, 'tool mounts /root', '/root'],
    [{ volumes: ['etc:/c'] }, 'tool mounts /etc', '/etc'],
  ] as const)('may have %j only if the drill allows it', async ([fields, what, name]) => {
    const volumes = { etc: { driver_opts: { type: 'none', o: 'bind', device: '/etc' } } };
    const files = { 'compose.yml': { services: { web, tool: { image: 'tool:1', ...fields } }, volumes } };
    expect(await outcome(files)).toContain(`in the backed-up compose file, ${what}`);
    expect((await read(files, { allow: { [name]: 'as in production' } })).services).toHaveLength(2);
    expect((await read(files, { 'leave-out': { tool: 'not needed' } })).services).toHaveLength(2);
  });

  test('mount nothing through a link that the backup brings', async () => {
    await symlink('/', join(home, 'bk/opt/shop/data/out'));
    const files = {
      'compose.yml': { services: { web: { ...web, volumes: [...web.volumes, './data/out/etc:/e'] } } },
    };
    const plan = (await load(files)).plan as BackupPlan;
    await expect(plan.find({ at: undefined })).rejects.toThrow(
      'the symlink /opt/shop/data/out in the backup',
    );
  });
});
