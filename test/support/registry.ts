// A registry on a node, so that clients get digests and platforms from it as they do from a public one.
import { connect } from '../../src/lab/engine/connect.ts';
import { ensureImage } from '../../src/lab/image/images.ts';
import type { ImageRecipe } from '../../src/lab/lab.ts';
import { seconds } from '../../src/support/clock.ts';
import { waitUntil } from '../../src/support/poll.ts';
import type { Node } from '../../src/lab/swarm/node/node.ts';
import type { Swarm } from '../../src/lab/swarm/swarm.ts';

/** An address of the node itself: engines trust it without a certificate. */
const ADDRESS = '127.0.0.1:5000';

const CONFIG = `version: 0.1
storage: { filesystem: { rootdirectory: /var/lib/registry } }
http: { addr: '${ADDRESS}' }
`;

const registryRecipe: ImageRecipe = {
  role: 'registry',
  registry: 'registry:2.8.3',
  debian: {
    packages: ['docker-registry'],
    files: { 'etc/docker/registry/config.yml': CONFIG },
    changes: ['ENTRYPOINT ["docker-registry", "serve", "/etc/docker/registry/config.yml"]'],
  },
};

/** `shop` with the password `pass:word`, as htpasswd writes it. */
const USERS = 'shop:$2b$04$9FtO6L5UKKMcSpHF.UfzP.TrOX4wDCuDoQUxGZMPA6cV8aWw/IPQ2\n';
const WITH_LOGIN = `printf %s "$0" >/etc/docker/registry/users
exec docker-registry serve /etc/docker/registry/config.yml`;
const LOGIN_ENV = ['REGISTRY_AUTH=htpasswd', 'REGISTRY_AUTH_HTPASSWD_REALM=shop']
  .concat('REGISTRY_AUTH_HTPASSWD_PATH=/etc/docker/registry/users')
  .flatMap((setting) => ['--env', setting]);

/** Logs the node in to a registry that was started with a login. */
export const logIn = (node: Node): Promise<string> =>
  node.exec(['docker', 'login', '--username', 'shop', '--password-stdin', ADDRESS], { input: 'pass:word' });

/** Starts the registry on the node and pushes `app:1` and `app:2`, images that no task can run. @returns the name of `app` */
export async function startRegistry(
  { site }: Swarm,
  node: Node,
  { login = false }: { readonly login?: boolean } = {},
): Promise<string> {
  const { lab } = site;
  const run = (...argv: readonly string[]): Promise<string> => node.exec(['docker', ...argv]);
  const started = ['run', '--detach', '--name', 'registry', '--network', 'host'];
  const image = await loadImage();
  if (login) {
    await run(...started, ...LOGIN_ENV, '--entrypoint', 'sh', image, '-euc', WITH_LOGIN, USERS);
    await waitUntil('the registry to answer', async () => ({ done: await logIn(node) }), {
      limit: seconds(20),
    });
  } else await run(...started, image);
  const app = `${ADDRESS}/app`;
  for (const tag of ['1', '2']) {
    const importImage =
      'echo "$0" >/tmp/content; tar -c -C /tmp content | docker import - "$0"; rm /tmp/content';
    await node.exec(['sh', '-euc', importImage, `${app}:${tag}`]);
    await waitUntil(
      'the registry to take an image',
      async () => ({ done: await run('push', '--quiet', `${app}:${tag}`) }),
      { limit: seconds(20) },
    );
  }
  return app;

  async function loadImage(): Promise<string> {
    if (lab.kind === 'embedded') return (await ensureImage(node.engine, registryRecipe, 'debian')).reference;
    const outer = connect(lab.host);
    const { reference } = await ensureImage(outer, registryRecipe, 'registry');
    await node.exec(['docker', 'load', '--quiet'], { input: await outer.images.save(reference) });
    return reference;
  }
}
