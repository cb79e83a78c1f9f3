// `swarm-drill manifest`: records what an engine in production holds, without changing it.
import { hostname } from 'node:os';
import type { EngineInfo } from '../../lab/engine/api.ts';
import { connect } from '../../lab/engine/connect.ts';
import { currentContext, DEFAULT_ENGINE, namedEngine } from '../../lab/engine/contexts.ts';
import { openEndpoint } from '../../lab/engine/endpoint.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { howToReach } from '../../lab/engine/reach.ts';
import { orAborted, orTimedOut } from '../../support/abort.ts';
import { formatAge, type Seconds, seconds, utcNow } from '../../support/clock.ts';
import { labFailure, reasonOf } from '../../support/errors.ts';
import { sweepPrivateFolders } from '../../support/private-folder.ts';
import { readVersion } from '../../support/version.ts';
import { FORMAT, type Header } from '../../pipeline/verify/production/manifest/format.ts';
import { type ManifestPart, writeManifest } from '../../pipeline/verify/production/manifest/write.ts';
import { findContainers, recordServices } from './containers.ts';
import { recordServers } from './databases/servers.ts';
import { MountAccess } from './files/access.ts';
import { removeLeftoverHelpers } from './files/helper.ts';
import { findMounts } from './mounts.ts';
import { invalidateOutput, outputMatcher, removeTemporaryFiles, writeOutput } from './output.ts';
import { type Recording, recordMount } from './record-mount.ts';
import { Summary } from './summary.ts';

export interface RecordOptions {
  /** Empty for all. */
  readonly projects: readonly string[];
  readonly output: string;
  readonly engine?: string;
  readonly timeout: Seconds;
  readonly countTimeout: Seconds;
  readonly countUntested?: boolean;
  readonly hashes: boolean;
}

const REQUEST_TIMEOUT = seconds(30);
/** After the timeout: the time to record the rest as unknown, and to remove the helper. */
const GRACE = 15;

/** Returns or throws within `timeout` plus `GRACE`, whatever hangs. @throws if there is no complete manifest */
export async function recordManifest(options: RecordOptions): Promise<Summary> {
  const reason = labFailure(`recording the manifest timed out after ${formatAge(options.timeout)}`, {
    code: 'timeout',
    hint: 'Check that the Docker engine answers, or allow more time with --timeout.',
  });
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(reason), options.timeout * 1000);
  try {
    return await orTimedOut(seconds(options.timeout + GRACE), () => record(options, deadline.signal), reason);
  } catch (error) {
    await orTimedOut(seconds(1), () => removeTemporaryFiles(options.output)).catch(() => undefined);
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

async function record(options: RecordOptions, signal: AbortSignal): Promise<Summary> {
  const { projects, output } = options;
  const start = { 'swarm-drill-manifest': FORMAT, version: readVersion(), startedAt: utcNow() } as const;
  await invalidateOutput(output, { ...start, node: hostname() });

  const address = namedEngine(options.engine) ?? currentContext() ?? DEFAULT_ENGINE;
  await using endpoint = await orAborted(signal, () => openEndpoint(address));
  const engine = connect(endpoint.host).withLimit(REQUEST_TIMEOUT);
  const info = await orAborted(signal, () => engine.info()).catch((cause: unknown) => {
    throw labFailure(`the engine at ${address} does not answer: ${reasonOf(cause)}`, {
      code: 'no-engine',
      hint: howToReach(reasonOf(cause)) ?? 'Check that Docker is running, or correct --engine.',
    });
  });
  const [containers, nodes] = await Promise.all([
    findContainers(engine, projects),
    swarmNodesOf(engine, info),
    removeLeftoverHelpers(engine),
    sweepPrivateFolders(),
  ]);

  const summary = new Summary();
  for (const name of projects.filter((one) => !containers.some(({ project }) => project === one)))
    summary.warnings.push(`${info.Name} has no container of a project or stack named ${name}`);
  await using access = new MountAccess(engine, info, containers, signal);
  const parts = partsOf(engine, {
    access,
    containers,
    dockerRoot: info.DockerRootDir,
    budget: { counting: options.countTimeout, allowsUntested: options.countUntested ?? false, signal },
    hashes: options.hashes,
    owners: !info.SecurityOptions?.some((one) => /\bname=(?:rootless|userns)\b/.test(one)),
    isOutput: outputMatcher(output),
  });
  const header = { ...start, node: info.Name, ...nodes };
  await writeOutput(output, (stream) => writeManifest(stream, header, summedUp(parts, summary)));
  return summary;
}

/** The servers count while the files are listed. */
async function* partsOf(engine: Engine, recording: Recording): AsyncIterable<ManifestPart> {
  const { containers, budget, dockerRoot } = recording;
  const servers = recordServers(engine, containers, budget);
  servers.catch(() => undefined); // awaited below
  yield* await recordServices(engine, containers);
  for (const mount of findMounts(containers, dockerRoot)) yield* recordMount(mount, recording);
  yield* await servers;
  yield { record: 'end', endedAt: utcNow() };
}

async function* summedUp(parts: AsyncIterable<ManifestPart>, summary: Summary): AsyncIterable<ManifestPart> {
  for await (const part of parts) {
    if ('record' in part) summary.add(part);
    yield part;
  }
}

/** A manager without quorum can't list the nodes, but its own data can still be recorded. */
async function swarmNodesOf(engine: Engine, { Swarm }: EngineInfo): Promise<Pick<Header, 'swarmNodes'>> {
  const nodes = Swarm.ControlAvailable ? await engine.nodes.list().catch(() => undefined) : undefined;
  const active = nodes?.filter(
    ({ Spec, Status }) => Status.State === 'ready' && Spec.Availability !== 'drain',
  );
  return active ? { swarmNodes: active.map(({ Description }) => Description.Hostname).sort() } : {};
}
