// Registry logins that `docker login` stored on a node. Nodes can only pull a private image if the service was created with a login.
import type { Node } from './node/node.ts';

const CONFIG = 'cat "${DOCKER_CONFIG:-$HOME/.docker}/config.json" 2>/dev/null || echo "{}"';
/** Docker Hub's name in that file. */
const DOCKER_HUB = 'https://index.docker.io/v1/';

interface DockerConfig {
  readonly auths?: Readonly<Record<string, { readonly auth?: string; readonly identitytoken?: string }>>;
  readonly credsStore?: string;
  readonly credHelpers?: Readonly<Record<string, string>>;
}

export async function readLogins(node: Pick<Node, 'exec'>) {
  const config = JSON.parse(await node.exec(['sh', '-c', CONFIG])) as DockerConfig;
  /** Returns the login for the registry of an image in the form of the Engine API; undefined if there is none. */
  return async (image: string): Promise<object | undefined> => {
    const [, named = 'docker.io'] = /^([^/]*[.:][^/]*|localhost)\//.exec(image) ?? [];
    const host = /^(?:index\.)?docker\.io$/.test(named) ? DOCKER_HUB : named;
    const helper = config.credHelpers?.[host] ?? config.credsStore;
    if (helper) return askHelper(node, helper, host);
    const { auth = '', identitytoken } = config.auths?.[host] ?? {};
    if (identitytoken) return { identitytoken, serveraddress: host };
    const [username, ...password] = Buffer.from(auth, 'base64').toString().split(':');
    return username ? { username, password: password.join(':'), serveraddress: host } : undefined;
  };
}

/** Fails if the helper is missing or has no login; public images need none. */
async function askHelper(
  node: Pick<Node, 'exec'>,
  helper: string,
  host: string,
): Promise<object | undefined> {
  const found = await node
    .exec([`docker-credential-${helper}`, 'get'], { input: host })
    .catch(() => undefined);
  if (found === undefined) return undefined;
  const { Username, Secret } = JSON.parse(found) as { readonly Username: string; readonly Secret: string };
  return Username === '<token>'
    ? { identitytoken: Secret, serveraddress: host }
    : { username: Username, password: Secret, serveraddress: host };
}
