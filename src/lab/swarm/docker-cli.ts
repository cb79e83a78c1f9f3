// Options of the docker CLI on a node that depend on its version.
import { finding } from '../../support/errors.ts';
import type { Node } from './node/node.ts';

/** Returns the major and minor version of the docker CLI on the node; undefined if its output has none. */
export async function readCliVersion(
  node: Pick<Node, 'exec'>,
): Promise<readonly [major: number, minor: number] | undefined> {
  const [, major, minor] = /version (\d+)\.(\d+)\./.exec(await node.exec(['docker', '--version'])) ?? [];
  return major === undefined ? undefined : [Number(major), Number(minor)];
}

/** Since 26.0 the CLI has `--detach`. Without it, `docker stack deploy` may wait for its services (docker/cli#4258). */
const DETACH_SINCE = 26;

const STACK_CONFIG_SINCE = 23;

/** @throws DrillError `old-cli` if the node's CLI has no `docker stack config` */
export async function requireStackConfig(node: Pick<Node, 'name' | 'exec'>): Promise<void> {
  const { name } = node;
  const version = await readCliVersion(node);
  if (version === undefined || version[0] >= STACK_CONFIG_SINCE) return;
  throw finding(`${name}: docker stack config needs docker CLI 23.0 or later, got ${version.join('.')}`, {
    code: 'old-cli',
    node: name,
    hint: "The nodes of this drill run an old Docker version. In the drill's code, set `engineVersion` to a newer one.",
  });
}

/** Options for `docker stack deploy`: use the images on the nodes, pass on registry logins, and return without waiting for services. */
export async function stackDeployOptions(node: Pick<Node, 'exec'>): Promise<string[]> {
  const [major] = (await readCliVersion(node)) ?? [DETACH_SINCE];
  return [
    '--resolve-image',
    'never',
    '--with-registry-auth',
    ...(major >= DETACH_SINCE ? ['--detach=true'] : []),
  ];
}
