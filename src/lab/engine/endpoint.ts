// Turns the address of an engine, as a user writes it, into one for `connect`: looks up contexts, and opens tunnels for ssh. Where nobody named
// one, looks for an engine on this machine.
import { homedir } from 'node:os';
import { join } from 'node:path';
import { DrillError, reasonOf, usage } from '../../support/errors.ts';
import { quoteNames } from '../../support/quote-names.ts';
import { clientAt, connect, unreachableReason } from './connect.ts';
import { addressOfContext, currentContext, listContexts, namedEngine } from './contexts.ts';
import { howToReach } from './reach.ts';
import { type Endpoint, openTunnel } from './tunnel.ts';

/**
 * @param address `unix://`, `npipe://`, `tcp://`, `ssh://[user@]host[:port][/socket]` or a docker context
 * @throws DrillError `usage` for anything else; `no-engine` if the tunnel fails
 */
export async function openEndpoint(address: string): Promise<Endpoint> {
  const url = URL.parse(address);
  if (url?.protocol === 'ssh:') return openTunnel(address);
  if (url === null && address !== '') {
    const ofContext = addressOfContext(address);
    if (ofContext === undefined) throw unknownEngine(address);
    return openEndpoint(ofContext);
  }
  clientAt(address);
  return { host: address, async [Symbol.asyncDispose]() {} };
}

/** @throws DrillError `no-engine` */
export async function requireAnswer(address: string, host: string): Promise<void> {
  const reason = await unreachableReason(connect(host));
  if (reason === undefined) return;
  throw new DrillError(`the engine at ${address} does not answer: ${reason}`, {
    code: 'no-engine',
    hint:
      howToReach(reason) ??
      'Start the engine, or correct its address in --engine, DOCKER_HOST or DOCKER_CONTEXT. To let swarm-drill find an engine itself, set none of them.',
  });
}

function unknownEngine(address: string): Error {
  const contexts = listContexts();
  const known = contexts.length > 0 ? quoteNames(contexts) : 'none';
  return usage(
    `"${address}" is neither an engine address nor a docker context (known contexts: ${known})`,
    'This value comes from --engine, DOCKER_HOST or DOCKER_CONTEXT. Remove that setting, or set --engine or DOCKER_HOST to a full address, such as unix:///var/run/docker.sock, tcp://host:2375 or ssh://user@host.',
  );
}

/**
 * Returns the first engine that answers, as an address or a docker context, and what was tried before.
 * @param named the only one to try
 * @throws DrillError `usage` if that is a malformed address or an unknown docker context
 */
export async function findEngine(named?: string): Promise<{ host: string | undefined; tried: string[] }> {
  const tried: string[] = [];
  for (const host of named === undefined ? candidates() : [named]) {
    const reason = await reasonAgainst(host).catch((error: unknown) => {
      if (named !== undefined && error instanceof DrillError && error.blame === 'usage') throw error;
      return reasonOf(error);
    });
    if (reason === undefined) return { host, tried };
    tried.push(`${host}: ${reason}`);
  }
  // Sockets that don't exist say nothing beside one that does.
  const existing = tried.filter((one) => !/\bENOENT\b/.test(one));
  return { host: undefined, tried: existing.length > 0 ? existing : tried };
}

/** Returns why an engine can't be used; undefined if it can. @throws DrillError as `openEndpoint` */
async function reasonAgainst(address: string): Promise<string | undefined> {
  await using endpoint = await openEndpoint(address);
  return await unreachableReason(connect(endpoint.host));
}

/** Returns the sockets at which this machine may have an engine: the usual ones, and those that the user's settings name. */
export function listLocalSockets(): string[] {
  const addresses = [namedEngine() ?? [], candidates()].flat().flatMap((one) => {
    try {
      return URL.canParse(one) ? one : (addressOfContext(one) ?? []);
    } catch {
      // Only a context with TLS is refused, and that is no socket.
      return [];
    }
  });
  return [...new Set(addresses.filter((one) => one.startsWith('unix:')))];
}

function candidates(): string[] {
  const sockets = ['/var/run/docker.sock', join(homedir(), '.docker/run/docker.sock')];
  const runtime = process.env['XDG_RUNTIME_DIR'];
  if (runtime) sockets.push(join(runtime, 'docker.sock'));
  const context = currentContext();
  return [...new Set([...(context ? [context] : []), ...sockets.map((path) => `unix://${path}`)])];
}
