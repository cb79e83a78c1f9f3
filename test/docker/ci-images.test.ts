// The image cache of the action for GitHub, on real engines.
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { DockerHost } from '../support/docker/docker-host.ts';
import { ACTION_PATH } from '../support/github-job.ts';
import { needs } from '../support/needs.ts';

test.for(['docker', 'containerd'] as const)(
  'caches the images that a run added to the %s store, and none that the job built',
  needs('root', 'slirp4netns', 'zstd', 'docker', { '/dev/net/tun': existsSync('/dev/net/tun') }),
  async (store) => {
    await using host = await DockerHost.start(store);
    const { home } = host;
    const output = join(home, 'output');
    const env = {
      HOME: home,
      RUNNER_TEMP: home,
      GITHUB_OUTPUT: output,
      DOCKER_HOST: host.address,
      GITHUB_JOB: 'night',
      RUNNER_ARCH: 'X64',
    };
    const sh = async (script: string): Promise<string> =>
      (await execa('bash', ['-eo', 'pipefail', '-c', script], { cwd: home, env })).stdout;
    const build = (name: string): Promise<string> =>
      sh(`echo ${name} >file && tar -c file | docker import - ${name}`);
    async function step(name: 'key' | 'load' | 'save'): Promise<string> {
      await writeFile(output, '');
      await execa('bash', [join(ACTION_PATH, 'images.sh'), name], { env });
      return readFile(output, 'utf8');
    }

    await build('shop/built:1');
    const key = await step('key');
    expect(key).toMatch(/^key=swarm-drill-night-images-X64-\w{12}-\d{4}-\d\d\n$/);
    expect(await step('load')).toBe('');
    expect(await step('save')).toBe('');
    await build('shop/db:1');
    expect(await step('save')).toBe('saved=true\n');

    // The next runner of the week finds the cache, unless it builds an image that the first one pulled.
    expect(await step('key')).not.toBe(key);
    await sh('docker image rm shop/db:1');
    expect(await step('key')).toBe(key);
    await sh('docker image rm shop/built:1');
    expect(await step('load')).toBe('loaded=true\n');
    expect(await sh("docker image ls --format '{{.Repository}}' | grep shop")).toBe('shop/db');
  },
);
