// A database server in a service's container: whose user its process is, and what its image was told.
import type { Seconds } from '../../support/clock.ts';
import { finding, labFailure } from '../../support/errors.ts';
import { execInTask, type ServiceTask } from './task.ts';

export interface ConnectOptions {
  /** How long each client program waits for the server to accept it. Default: without a limit. */
  readonly connectTimeout?: Seconds;
}

/** Nix starts `.postgres-wrapped`, and the kernel keeps 15 characters of a name. */
const WRAPPED = /^\.(\w+)-w\w*$/;

/**
 * Finds the server's first process: the one whose parent is not the server.
 * @param name for people: `Postgres`
 * @returns also the user that the server runs as, in numbers: `999:999`
 * @throws DrillError `no-server`
 */
export async function findServerProcess(task: ServiceTask, name: string, programs: readonly string[]) {
  const argv = ['sh', '-c', 'cat /proc/[0-9]*/status 2>/dev/null; true'];
  const { output } = await execInTask(task, argv, { code: 'no-server' });
  requireAnswer(task, output);
  const servers = output
    .split(/^(?=Name:)/m)
    .map((status) => (field: string) => new RegExp(`^${field}:\\s*(\\S+)`, 'm').exec(status)?.[1] ?? '')
    .filter((field) => programs.includes(field('Name').replace(WRAPPED, '$1')));
  const first = servers.find((field) => !servers.some((other) => other('Pid') === field('PPid')));
  if (first) return { pid: first('Pid'), owner: `${first('Uid')}:${first('Gid')}` };
  throw finding(`service ${task.service}: no ${name} server runs in its container`, {
    code: 'no-server',
    node: task.node.name,
    hint: 'In the drill, specify the service that runs the database server, not a connection pooler or a proxy.',
  });
}

/** The program that reads `/proc` finds at least itself there. @throws DrillError `connection-broke`, of the lab */
function requireAnswer({ service, node }: ServiceTask, output: string): void {
  if (output.trim() !== '') return;
  throw labFailure(
    `service ${service}: the connection to the service's container was lost during a command`,
    {
      code: 'connection-broke',
      node: node.name,
      hint: 'This error does not mean that the backup is bad. Check the connection to the Docker engine, and run the drill again.',
    },
  );
}

/** Returns the contents of a file, such as a secret, without the line break at its end. @throws DrillError `no-access` */
export const readLine = async (task: ServiceTask, path: string): Promise<string> =>
  (await execInTask(task, ['cat', path], { code: 'no-access' })).output.replace(/[\r\n]+$/, '');

/**
 * Returns a function that reads a setting as the entry points of images do: from a variable, or from the file that it names as `<name>_FILE`
 * (`FILE__<name>` at LinuxServer.io). The first of several names counts that has a value; there may be none. @throws DrillError `no-access`
 */
export async function readImageSettings(task: ServiceTask) {
  const variables = (await task.node.engine.containers.inspect(task.id)).Config.Env ?? [];
  const valueOf = (name: string): string | undefined =>
    variables.find((one) => one.startsWith(`${name}=`))?.slice(name.length + 1);
  return async (...names: readonly string[]): Promise<string> => {
    for (const name of names) {
      const [value, file] = [valueOf(name), valueOf(`${name}_FILE`) ?? valueOf(`FILE__${name}`)];
      if (value || file) return value || readLine(task, file as string);
    }
    return '';
  };
}
