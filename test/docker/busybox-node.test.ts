// The example on nodes like those of Docker's own image, which has only the programs of BusyBox.
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import { parseImageName } from '../../src/lab/named/name.ts';
import { standInFor } from '../../src/lab/named/stand-ins.ts';
import { BUSYBOX_NODE } from '../support/docker/busybox-node.ts';
import { DockerHost } from '../support/docker/docker-host.ts';
import { needs } from '../support/needs.ts';

/** The other failures only call Docker, or programs that these call too. */
const FAILURES = ['total-loss', 'power-cut'];

describe(
  'nodes with BusyBox',
  needs('root', 'slirp4netns', { '/dev/net/tun': existsSync('/dev/net/tun') }),
  () => {
    const undo = new AsyncDisposableStack();
    let host: DockerHost;
    let example: string;

    beforeAll(async () => {
      host = undo.use(await DockerHost.start());
      await host.registry.add('library/docker:28.5.2-dind', BUSYBOX_NODE);
      await host.registry.add('library/debian:trixie-slim', toolsRecipe);
      for (const name of ['postgres:17', 'python:3.13-slim'])
        await host.registry.add(
          `library/${name}`,
          standInFor(parseImageName(name))?.recipe ?? expect.fail(name),
        );
      await host.swarmDrill(['init', '--example']);
      example = await readFile(join(host.home, 'drills/example.drill.yml'), 'utf8');
    }, 600_000);
    afterAll(() => undo.disposeAsync(), 60_000);

    async function expectRecovered(drill: string): Promise<void> {
      await writeFile(join(host.home, 'drills/example.drill.yml'), drill);
      const { exitCode, stdout, stderr } = await host.swarmDrill(['run', 'example']);
      expect(exitCode, stdout + stderr).toBe(0);
      expect(stdout).not.toContain('process crash');
    }

    test('the example recovers from a total loss and a power cut', async () => {
      await expectRecovered(`${example}disaster: [${FAILURES.join(', ')}]\n`);
      expect(host.registry.served.map(({ path }) => path)).toContainEqual(
        expect.stringContaining('library/docker/'),
      );
    });

    test('it recovers from the loss of a directory of the node', async () => {
      const file = join(host.home, 'example/stack.yml');
      const stack = await readFile(file, 'utf8');
      await writeFile(file, stack.replaceAll('- uploads:', '- /srv/uploads:').replace('\n  uploads:', ''));
      await expectRecovered(
        `${example.replaceAll(/ uploads(?=: | \})/g, ' /srv/uploads')}disaster: volume-removed\nnights: 1\n`,
      );
    });
  },
);
