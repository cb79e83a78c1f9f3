// Dumps alone whose server the registry does not have, or has only for another processor.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { nodeRecipe } from '../../src/lab/image/engine-versions.ts';
import { toolsRecipe } from '../../src/lab/image/images.ts';
import { DockerHost } from '../support/docker/docker-host.ts';
import { needs } from '../support/needs.ts';

test(
  'is inconclusive, and says what to pass',
  needs('root', 'slirp4netns', { '/dev/net/tun': existsSync('/dev/net/tun') }),
  async () => {
    await using host = await DockerHost.start();
    await host.registry.add('library/docker:28.5.2-dind', nodeRecipe);
    await host.registry.add('library/debian:trixie-slim', toolsRecipe);
    await host.registry.addForeign('library/mysql:5.7');
    for (const [version, said] of [
      ['9.99.1', /no image "mysql:9.99".* with --image, such as mysql:9,/s],
      ['5.7.44', /image is for linux\/s390x.* another image of the server with --image, or/s],
    ] as const) {
      await writeFile(
        join(host.home, 'shop.sql'),
        `-- Server version: ${version}\nCREATE TABLE \`t\` (id int);\n`,
      );
      const { exitCode, stdout, stderr } = await host.swarmDrill(['run', 'shop.sql']);
      expect(stdout + stderr).toMatch(said);
      expect(exitCode, stdout + stderr).toBe(2);
    }
  },
);
