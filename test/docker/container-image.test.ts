// The commands of docs/reference/container-image.md, on a machine with an ordinary Docker engine and no Node.js.
import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { nodeRecipe } from '../../src/lab/image/engine-versions.ts';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import { composeImage, postgresImage } from '../../src/lab/image/recipes.ts';
import { RUN_LABEL } from '../../src/lab/labels.ts';
import { findLabelled } from '../../src/lab/sweep.ts';
import { createKeyPair } from '../../src/records/evidence/format/keys.ts';
import { buildImage, commandOfPage, inContainer, optionOfPage } from '../support/docker/container-image.ts';
import { DockerHost, USER } from '../support/docker/docker-host.ts';
import { needs } from '../support/needs.ts';

const FIXTURES = '~/clone/test/fixtures/container-image';
const LOGIN = 'ann:secret';

describe(
  'the container image',
  needs('root', 'slirp4netns', { '/dev/net/tun': existsSync('/dev/net/tun') }),
  () => {
    const undo = new AsyncDisposableStack();
    let host: DockerHost;

    beforeAll(async () => {
      host = undo.use(await DockerHost.start());
      await host.registry.add('library/docker:28.5.2-dind', nodeRecipe);
      await host.registry.add('library/docker:28.5.2-cli', composeImage);
      await host.registry.add('library/debian:trixie-slim', toolsRecipe);
      await host.registry.add('library/python:3.13-slim', toolsRecipe);
      await host.registry.add('library/postgres:17', postgresImage);
      await host.registry.add('shop/db:1', postgresImage);
      await buildImage(host);
      await host.succeed(
        `cp -r ${FIXTURES} ~/shop; mkdir ~/shop/drills ~/example ~/sources ~/sources/drills ~/dump`,
      );
    }, 1_200_000);
    afterAll(() => undo.disposeAsync(), 120_000);

    const leftovers = async (): Promise<string[]> =>
      Object.values(await findLabelled(host.engine, RUN_LABEL)).flat();
    const write = (path: string, value: object): Promise<string> =>
      host.succeed(`cat >${path} <<'END'\n${stringify(value)}END`);
    /** The host has neither Compose nor backup programs, so it borrows those of the image. */
    const compose = (args: string): Promise<string> =>
      host.succeed(`cd ~/shop; ${inContainer(`compose ${args}`, '--entrypoint docker')}`);

    /** Starts the example, and waits until it has a lab. */
    async function startExample() {
      const run = host.shell(`cd ~/example; ${inContainer('run example --verbose', '--name active')}`);
      await host.printed(run, 'example: seed');
      return { run };
    }

    test('recovers the example without Node.js on the host, and gives every file to the user', async () => {
      expect(await host.shell('command -v node || command -v nodejs')).toMatchObject({
        failed: true,
        stdout: '',
      });
      const next = await host.succeed(`cd ~/example; ${inContainer('init --example')}`);
      expect(next).toContain('`swarm-drill run`');
      const stdout = await host.succeed(`cd ~/example; ${inContainer('run example-typescript')}`);
      expect(stdout).toMatch(/^recovered: example-typescript: /m);
      const files = await host.succeed(
        `find ~/example -printf '%U:%G\\n' | sort -u; ls ~/example/reports/*/index.html`,
      );
      expect(files).toMatch(new RegExp(`^${USER}:${USER}\\n/.*/index.html`));
      expect(await leftovers()).toEqual([]);
    });

    test('records a manifest of production, and refuses to drill there, even as root', async () => {
      await compose('up --detach --wait');
      await host.succeed('sh ~/shop/fill.sh');
      const before = await host.contents();
      const { stderr } = await host.shell(commandOfPage('swarm-drill manifest'));
      expect(stderr).not.toContain('warning');
      expect(await host.contents()).toEqual(before);
      expect(await host.succeed(`stat -c '%u %a' /srv/dumps/manifest.json.gz`)).toBe(`${USER} 600`);
      const manifest = await host.succeed('zcat /srv/dumps/manifest.json.gz');
      expect(manifest).toContain('"name":"public.orders","rows":500');
      expect(manifest).toContain('"name":"visits","rows":1');

      await host.succeed('sh ~/shop/back-up.sh');
      await write('~/shop/drills/shop.drill.yml', {
        compose: '../compose.yml',
        from: { restic: '/srv/backups/restic', env: '../backup.env' },
        restore: { db: { postgres: '/srv/dumps/shop.dump' }, uploads: { files: '/srv/dumps/uploads.tar' } },
        expect: [{ sql: 'select count(*) from orders', 'at-least': 1 }],
      });
      const refused = await host.shell(
        `cd /home/${USER}/shop; ${inContainer('run --reports /tmp/reports')}`,
        { user: 0 },
      );
      expect(refused.stdout + refused.stderr).toMatch(/is in use[^]*image does not include one/);
      expect(refused.exitCode).toBe(2);
    });

    test('compares a backup with that manifest', async () => {
      await compose('down --volumes');
      const stdout = await host.succeed(`cd ~/shop; ${inContainer('run')}`);
      expect(stdout).toMatch(/^recovered: shop: .*; compared with production/m);
    });

    test('drills a dump alone from a read-only mount, and signs the run with the option of the page', async () => {
      const { id, privatePem } = createKeyPair();
      const signing = `${optionOfPage('The signing key')} swarm-drill run`;
      const run = commandOfPage('swarm-drill run').replace('swarm-drill run', signing);
      const stdout = await host.succeed(`cd ~/dump; export SWARM_DRILL_SIGNING_KEY='${privatePem}'; ${run}`);
      expect(stdout).toMatch(/^recovered: shop-dump: .*no application was tested/m);
      expect(stdout).toMatch(/db +500 rows/);
      expect(await host.succeed('tail -n 1 ~/dump/reports/ledger.jsonl')).toContain(`"key":"${id}"`);
    });

    test('reads borg, rclone and SSH, and pulls from a private registry, with the options of the page', async () => {
      await host.succeed('sh ~/shop/remotes.sh');
      await host.registry.behave({ login: LOGIN, private: ['shop/db'] });
      const config = { auths: { 'registry.example': { auth: Buffer.from(LOGIN).toString('base64') } } };
      await host.succeed(`mkdir -p ~/.docker; echo '${JSON.stringify(config)}' >~/.docker/config.json`);
      const sources = {
        borg: { borg: '/srv/backups/borg' },
        rclone: { restic: 'rclone:offsite:restic', env: '../backup.env' },
        ssh: { restic: 'sftp:offsite:/srv/backups/restic', env: '../backup.env' },
      };
      const restore = { db: { postgres: '/srv/dumps/shop.dump', image: 'registry.example/shop/db:1' } };
      for (const [name, from] of Object.entries(sources))
        await write(`~/sources/drills/${name}.drill.yml`, { from, restore });
      const options = ['A private registry', 'A repository behind SSH', 'An rclone remote'].map(optionOfPage);
      // The SSH server is a container of the same engine.
      options.push(`--env SWARM_DRILL_ALLOW_ENGINE=${(await host.engine.info()).ID}`);
      const inSources = (args: string): Promise<string> =>
        host.succeed(`cd ~/sources; cp ~/shop/backup.env .; ${inContainer(args, options.join(' '))}`);
      try {
        // The drill of the shop has restored from restic already, so these only have to reach it.
        for (const name of ['rclone', 'ssh'])
          expect(await inSources(`validate ${name}`)).toMatch(/ok +restore\.db: /);
        expect(await inSources('run borg')).toMatch(/^recovered: borg: /m);
      } finally {
        await host.succeed('docker rm --force offsite');
      }
    });

    test('leaves an active run alone, and removes its lab and writes its report after `docker stop`', async () => {
      const { run } = await startExample();
      const other = (line: string) => host.shell(`cd ~/example; ${line}`);
      const blind = await other(inContainer('clean').replace('--pid host', ''));
      expect(blind.stdout).toContain('its run is still active');
      expect((await other(inContainer('clean'))).stdout).toContain('its run is still active');
      expect(await other(inContainer('run example --wait 0'))).toMatchObject({ exitCode: 75 });

      await host.succeed('docker stop active');
      const { exitCode, stdout } = await run;
      expect(exitCode, stdout).toBe(2);
      expect(await leftovers()).toEqual([]);
      const [, report = ''] = /^report: (.*)$/m.exec(stdout) ?? [];
      expect(await host.succeed(`stat -c %u ~/example/${report}`)).toBe(String(USER));
    });

    test('removes the lab of a killed container with `clean`', async () => {
      const { run } = await startExample();
      await host.succeed('docker kill active');
      await run;
      expect(await leftovers()).not.toEqual([]);
      await host.succeed(`cd ~/example; ${inContainer('clean')}`);
      expect(await leftovers()).toEqual([]);
    });
  },
);
