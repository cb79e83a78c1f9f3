// An engine that only answers what is asked before a lab opens: for messages about engines that can't run a drill. No drill runs on it.
import { HttpServer, type Received, type Reply } from './http-server.ts';

interface MockSettings {
  /** Images that it has, each with its processor. */
  readonly has?: Readonly<Record<string, string>>;
  /** What its registry says of every image. Default: it has them, for all processors. */
  readonly refusal?: string;
  /** More of what `docker info` shows. */
  readonly info?: object;
  readonly containers?: readonly object[];
}

const missing = (what: string): Reply => ({ status: 404, body: { message: `No such image: ${what}` } });

export const startMockEngine = (
  { has = {}, refusal, info = {}, containers = [] }: MockSettings,
  socket?: string,
): Promise<HttpServer> =>
  HttpServer.start(({ path }): Reply => {
    const pathname = decodeURIComponent(path.split('?')[0] ?? '');
    const [, image] = /^\/images\/(.+)\/json$/.exec(pathname) ?? [];
    if (image !== undefined) {
      const Architecture = has[image];
      if (Architecture === undefined) return missing(image);
      return { status: 200, body: { Id: 'sha256:1', RepoDigests: [], Os: 'linux', Architecture } };
    }
    if (pathname === '/info')
      return {
        status: 200,
        body: {
          ServerVersion: '29.1.0',
          OperatingSystem: 'Debian',
          Architecture: 'x86_64',
          Name: 'mock',
          DockerRootDir: '/var/lib/docker',
          Swarm: { LocalNodeState: 'inactive' },
          ...info,
        },
      };
    if (pathname === '/containers/json') return { status: 200, body: containers };
    if (pathname === '/volumes') return { status: 200, body: { Volumes: [] } };
    if (pathname.startsWith('/distribution/'))
      return refusal === undefined ? { status: 200, body: {} } : { status: 500, body: { message: refusal } };
    return { status: 200, body: [] };
  }, socket);

/** What changes something in an engine. */
export const changes = ({ received }: HttpServer): Received[] =>
  received.filter(({ method }) => !['GET', 'HEAD'].includes(method));
