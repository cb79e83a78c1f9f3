// Chooses the engine of a run. Drills start privileged containers, so they keep off an engine that is in use unless its owner consents.
import { DrillError, reasonOf } from '../support/errors.ts';
import { commandLine } from '../support/program/shell.ts';
import { ALLOW_ENGINE, answerFile, findConsent, rememberAnswer } from './consent.ts';
import { embeddedObstacle, findEmbeddedObstacle } from './embedded.ts';
import { describeUse, isInSwarm } from './engine-use.ts';
import type { EngineInfo } from './engine/api.ts';
import { connect } from './engine/connect.ts';
import { isEmbedded, namedEngine } from './engine/contexts.ts';
import { findEngine, openEndpoint, requireAnswer } from './engine/endpoint.ts';
import type { Engine } from './engine/engine.ts';
import { explainRefusal } from './engine/errors.ts';
import { howToReach } from './engine/reach.ts';

export interface EngineInUse {
  readonly address: string;
  readonly info: EngineInfo;
  /** E.g. `the engine at … is in use (it is part of a swarm)`. */
  readonly reason: string;
}

export type ChosenEngine =
  | { readonly kind: 'embedded'; readonly insteadOf?: EngineInUse }
  | { readonly kind: 'engine'; readonly address: string };

/** An engine in use, without consent, and without the embedded lab to take its place. */
export interface RefusedEngine extends EngineInUse {
  readonly kind: 'refused';
  /** False for a swarm, and after the answer no. */
  readonly mayAsk: boolean;
  /** Why the embedded lab can't take its place. Undefined if a variable names the engine: nothing takes the place of that one. */
  readonly obstacle: string | undefined;
}

/** The person at the terminal. */
export interface Owner {
  readonly confirm: (question: string) => Promise<boolean>;
  readonly tell: (text: string) => void;
}

/**
 * Returns an engine for each `--engine`, or one if there is none. It changes nothing on an engine.
 * @throws DrillError `no-engine` with what was tried; `engine-in-use`, `engine-refuses`
 */
export async function chooseEngines(options: readonly string[], owner?: Owner): Promise<ChosenEngine[]> {
  const named = options.length > 0 ? [...new Set(options)] : [undefined];
  return Promise.all(named.map((option) => chooseEngine(option, owner)));
}

/** As `chooseEngines`, for one. */
export async function chooseEngine(option?: string, owner?: Owner): Promise<ChosenEngine> {
  const choice = await previewEngine(option);
  if (choice.kind !== 'refused') return choice;
  if (!owner || !choice.mayAsk) throw refusalOf(choice);
  const { address, info, reason } = choice;
  owner.tell(
    `swarm-drill: ${reason}. Drills start privileged containers, and share the disk and memory of the machine "${info.Name}". Answer no if it runs production.`,
  );
  const isAllowed = await owner.confirm('Allow drills on this engine from now on?');
  await rememberAnswer(info, isAllowed).catch((error: unknown) =>
    owner.tell(`the answer counts only for this run, because it can't be saved: ${reasonOf(error)}`),
  );
  if (!isAllowed) throw refusalOf({ ...choice, mayAsk: false });
  return { kind: 'engine', address };
}

/** Returns what a run would choose before it asks anybody. @param option from `--engine` @throws DrillError `no-engine` */
export async function previewEngine(option?: string): Promise<ChosenEngine | RefusedEngine> {
  const named = namedEngine(option);
  const obstacle = embeddedObstacle();
  if (isEmbedded(named)) {
    if (obstacle === undefined) return { kind: 'embedded' };
    throw new DrillError(`the embedded lab (swarm-drill's own Docker engine) can't start: ${obstacle}`, {
      code: 'no-engine',
      hint: 'Run as root on Debian or Ubuntu, or pass a throwaway Docker engine with --engine.',
    });
  }
  if (named !== undefined) return judgeEngine(named, option);
  const { host, tried } = await findEngine();
  if (host !== undefined) return judgeEngine(host, option);
  if (obstacle === undefined) return { kind: 'embedded' };
  throw new DrillError(
    `no Docker engine to drill on: ${tried.join('; ')}; swarm-drill can't start an engine of its own, because ${obstacle}`,
    {
      code: 'no-engine',
      hint:
        howToReach(tried.join('; ')) ??
        'Start Docker, or name an engine with --engine. Or run swarm-drill as root on Debian or Ubuntu, so that it can start an engine of its own.',
    },
  );
}

/** As `previewEngine`, once the address of the named or detected engine is known. */
export async function judgeEngine(
  address: string,
  option: string | undefined,
): Promise<ChosenEngine | RefusedEngine> {
  // The option is consent. A variable is not: it may be left over from other work.
  if (option !== undefined) return { kind: 'engine', address: option };
  const isDetected = namedEngine() === undefined;
  await using endpoint = await openEndpoint(address);
  await requireAnswer(address, endpoint.host);
  const { info, use } = await readUse(address, connect(endpoint.host));
  if (use === undefined) return { kind: 'engine', address };
  const consent = await findConsent(address, info);
  if (consent === true) return { kind: 'engine', address };
  const variable = process.env['DOCKER_HOST'] ? 'DOCKER_HOST' : 'DOCKER_CONTEXT';
  const reason = `the engine at ${address}${isDetected ? '' : `, from ${variable},`} is in use (${use})`;
  const obstacle = isDetected ? await findEmbeddedObstacle() : undefined;
  if (isDetected && obstacle === undefined) return { kind: 'embedded', insteadOf: { address, info, reason } };
  return { kind: 'refused', address, info, reason, obstacle, mayAsk: consent === undefined };
}

async function readUse(address: string, engine: Engine) {
  try {
    const info = await engine.info();
    return { info, use: await describeUse(engine, info) };
  } catch (error) {
    throw explainRefusal(error, address);
  }
}

/** Returns the error that stops the run, with the ways to go on. */
export function refusalOf({ address, info, reason, obstacle, mayAsk }: RefusedEngine): DrillError {
  const noLab =
    obstacle === undefined ? '' : `; swarm-drill can't start an engine of its own, because ${obstacle}`;
  const elsewhere =
    obstacle === undefined
      ? 'Unset the variable, or select a spare engine with --engine.'
      : 'Select a spare engine with --engine ssh://user@host, or run as root on a Debian or Ubuntu host.';
  const hint = [
    elsewhere,
    `If this engine is not production's, pass ${commandLine(['--engine', address])}, or set ${ALLOW_ENGINE}=${info.ID} in a scheduled job.`,
    ...(mayAsk || isInSwarm(info) ? [] : [`To be asked again, delete ${answerFile(info)}.`]),
  ];
  return new DrillError(`${reason}, and drills start privileged containers${noLab}`, {
    code: 'engine-in-use',
    hint: hint.join(' '),
  });
}
