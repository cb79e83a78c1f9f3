// `--engine-version` with a version that swarm-drill does not list. The test's registry stands in for Docker Hub, and has Debian's Docker 26.1
// under the tags of the official image.
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { nodeRecipe } from '../../src/lab/image/engine-versions.ts';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { DockerHost } from '../support/docker/docker-host.ts';
import { needs } from '../support/needs.ts';

/** It needs no database image. */
const DRILL = 'volume-name';

describe(
  'an untested engine version',
  needs('root', 'slirp4netns', 'skopeo', { '/dev/net/tun': existsSync('/dev/net/tun') }),
  () => {
    const undo = new AsyncDisposableStack();
    let host: DockerHost;

    beforeAll(async () => {
      host = undo.use(await DockerHost.start('containerd'));
      for (const tag of ['28.5.2', '26', '29.1'])
        await host.registry.add(`library/docker:${tag}-dind`, nodeRecipe);
      await host.registry.add('library/debian:trixie-slim', toolsRecipe);
    }, 120_000);
    afterAll(() => undo.disposeAsync(), 60_000);

    async function run(kind: 'engine' | 'embedded', version: string) {
      const reports = join(host.home, `reports-${kind}`);
      const args = ['run', DRILL, '--no-check', '--engine-version', version, '--reports', reports];
      const { exitCode, stdout, stderr } = await (kind === 'engine'
        ? host.swarmDrill(args)
        : host.swarmDrillAsRoot([...args, '--engine', 'embedded']));
      const output = `${stdout}${stderr}`;
      const warning = `swarm-drill has not been tested with Docker ${version} `;
      expect(output).toContain(warning);
      const read = (name: string): Promise<string> => readFile(join(reports, 'latest', DRILL, name), 'utf8');
      expect(await read('report.html'), output).toContain(warning);
      return { exitCode, output, report: JSON.parse(await read('report.json')) as Report };
    }

    test("runs on the official image with that tag, on the user's engine", async () => {
      const { exitCode, output, report } = await run('engine', '26');
      expect(exitCode, output).toBe(0);
      expect(output).toContain('lab: pulling docker:26-dind');
      expect(report.untestedEngines).toEqual(['26']);
      expect(report.environment?.images).toContainEqual(
        expect.objectContaining({ role: 'node-26', reference: 'docker:26-dind' }),
      );
    });

    // Only a node that has started from the pulled image can tell its version.
    test('is inconclusive if the tag has another version, in the embedded lab', async () => {
      const { exitCode, output } = await run('embedded', '29.1');
      expect(output).toContain('should run Docker 29.1, but its image contains Docker 26.1');
      expect(exitCode).toBe(2);
    });

    test.for(['engine', 'embedded'] as const)(
      'is inconclusive if the registry has no such tag, in a lab of the kind "%s"',
      async (kind) => {
        const { exitCode, output } = await run(kind, '99.1.3');
        expect(output).toMatch(/pulling docker:99\.1\.3-dind failed \(.*(not found|manifest unknown)/);
        expect(output).toContain('Check that the image docker:99.1.3-dind exists');
        expect(exitCode).toBe(2);
      },
    );
  },
);
