// A Docker engine that a restore works on. All that it does there goes through the engine, so it needs neither root nor a shell there.
import type { EngineInfo } from '../../lab/engine/api.ts';
import { connect } from '../../lab/engine/connect.ts';
import { currentContext, DEFAULT_ENGINE, isEmbedded, namedEngine } from '../../lab/engine/contexts.ts';
import { openEndpoint } from '../../lab/engine/endpoint.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { howToReach } from '../../lab/engine/reach.ts';
import type { VolumeAccess } from '../../lab/tool-container.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { seconds } from '../../support/clock.ts';
import { labFailure, reasonOf, usage } from '../../support/errors.ts';
import { commandLine } from '../../support/program/shell.ts';
import { knowNames } from '../../support/redaction/names.ts';
import { currentSignal } from '../../support/trace.ts';
import { HelperImages, type ToolImages } from './helper-images.ts';

/** On each container that a restore creates for itself, with the names of the projects or stacks. */
export const RESTORE_LABEL = 'swarm-drill.restore';

const ANSWER_LIMIT = seconds(30);

export interface Machine extends AsyncDisposable {
  /** Its host name. */
  readonly name: string;
  /** As people write it: `ssh://me@new`, or a docker context. */
  readonly address: string;
  /** Where this process reaches it, in the form of DOCKER_HOST. */
  readonly host: string;
  /** What comes before `docker` in a command for it: `DOCKER_HOST=ssh://me@new `. Empty for the usual engine. */
  readonly selector: string;
  readonly engine: Engine;
  /** As it was when the restore began. */
  readonly info: EngineInfo;
  /** The names of the projects or stacks that are restored. */
  readonly subject: string;
  readonly images: ToolImages;
  /** Whether the docker CLI reads the compose files on the machine itself, and not on this computer. */
  readonly hasOwnCli: boolean;
  /** Returns where this process finds the files of a volume or directory; undefined if only a container can reach them. */
  directoryOf(source: string, disk: { readonly isHere: boolean }): Promise<string | undefined>;
  /** Returns how a container that can mount the folders of this process gets a volume or directory; undefined if none can. */
  accessFromHere(source: string): Promise<VolumeAccess | undefined>;
}

/**
 * @param named default: the engine that the docker CLI would use. No other one is tried if that does not answer
 * @throws DrillError `no-engine`; `usage` for an address that is none
 */
export async function openMachine(named: string | undefined, subject: string): Promise<Machine> {
  const address = namedEngine(named) ?? currentContext() ?? DEFAULT_ENGINE;
  if (isEmbedded(address))
    throw usage(
      'cannot restore into the embedded lab: it is deleted with all its data when the command ends',
      'Pass the address of the Docker engine that you want to restore to, e.g. `--engine ssh://user@host`.',
    );
  const endpoint = await openEndpoint(address);
  const engine = withLabel(connect(endpoint.host), subject);
  const info = await engine
    .withLimit(ANSWER_LIMIT)
    .info()
    .catch(async (cause: unknown) => {
      await endpoint[Symbol.asyncDispose]();
      throw labFailure(`the engine at ${address} does not answer: ${reasonOf(cause)}`, {
        code: 'no-engine',
        hint:
          howToReach(reasonOf(cause)) ??
          'Start Docker there (`systemctl start docker`), or correct the address.',
      });
    });
  knowNames([info.Name]);
  const variable = URL.parse(address) ? 'DOCKER_HOST' : 'DOCKER_CONTEXT';
  const isUsual = named === undefined && address === DEFAULT_ENGINE;
  return {
    name: info.Name,
    address,
    host: endpoint.host,
    selector: isUsual ? '' : `${variable}=${commandLine([address])} `,
    engine,
    info,
    subject,
    images: new HelperImages(engine),
    hasOwnCli: false,
    directoryOf: async (source, { isHere }) => (isHere ? findDirectory(engine, source) : undefined),
    accessFromHere: async (source) =>
      address.startsWith('unix://')
        ? { engine, settings: { HostConfig: { Binds: [`${source}:/volume`] } }, wrapper: [] }
        : undefined,
    [Symbol.asyncDispose]: async () => endpoint[Symbol.asyncDispose](),
  };
}

/** Returns the path of a volume or directory on its machine. */
export async function findDirectory(engine: Engine, source: string): Promise<string | undefined> {
  const volume = source.startsWith('/') ? undefined : await engine.volumes.inspect(source);
  // Other volumes are mounted only while a container runs.
  const isPlain = !volume || (volume.Driver === 'local' && volume.Options?.['device'] === undefined);
  // With the slash, `find` follows a link to a folder.
  return isPlain ? `${volume?.Mountpoint ?? source}/` : undefined;
}

/** By this label, the next restore finds the containers that a killed one has left. */
export const withLabel = (engine: Engine, subject: string): Engine => ({
  ...engine,
  containers: {
    ...engine.containers,
    async create(spec) {
      // Steps run side by side: after one has failed, the others must not start another program.
      currentSignal().throwIfAborted();
      return engine.containers.create({ ...spec, Labels: { ...spec.Labels, [RESTORE_LABEL]: subject } });
    },
  },
});

/** Returns the command as a person types it for this machine. */
export const dockerOn = ({ selector }: Pick<Machine, 'selector'>, ...words: readonly string[]): string =>
  selector + commandLine(['docker', ...words]);

/** Returns what a machine records the restore of these projects or stacks under. */
export const subjectOf = ({ stacks }: { readonly stacks: readonly StackFacts[] }): string =>
  stacks
    .map(({ name }) => name)
    .sort()
    .join('.');
