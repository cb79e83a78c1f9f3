// Finds the nodes that `run --keep` has left of a drill, by their labels: in an embedded lab, or in an engine.
import { hostOfLab, listKeptLabs } from '../../lab/embedded-homes.ts';
import type { ContainerSummary } from '../../lab/engine/api.ts';
import { connect, connectInside } from '../../lab/engine/connect.ts';
import { isEmbedded, namedEngine } from '../../lab/engine/contexts.ts';
import { findEngine, openEndpoint, requireAnswer } from '../../lab/engine/endpoint.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { DRILL_LABEL, KEPT_LABEL, PART_LABEL, ROLE_LABEL, RUN_LABEL } from '../../lab/labels.ts';
import { usage } from '../../support/errors.ts';

export interface KeptRequest {
  /** Default: the only one that is kept. */
  readonly drill?: string | undefined;
  /** As `clean --lab` names it. Default: the newest that has the drill. */
  readonly lab?: string | undefined;
  readonly engine?: string | undefined;
}

export interface KeptDrill extends AsyncDisposable {
  readonly name: string;
  readonly lab: string;
  /** The engines of the nodes that run, managers first. */
  readonly nodes: readonly Engine[];
  /** Each node has it. */
  readonly toolsImage: string;
  isThere(): Promise<boolean>;
}

/** A running container of a kept drill. */
interface Kept {
  readonly container: ContainerSummary;
  readonly drill: string;
  readonly lab: string;
  readonly outer: Engine;
}

/** @throws DrillError `usage` if no such drill is kept, or several could be meant; `no-engine` */
export async function findKept(request: KeptRequest): Promise<KeptDrill> {
  await using opened = new AsyncDisposableStack();
  const all = await listEverywhere(request, opened);
  const { drill, lab, outer, container } = chooseNode(all, request);
  const own = all.filter((one) => one.drill === drill && one.lab === lab).map((one) => one.container);
  const nodes = ['manager', 'worker'].flatMap((role) =>
    own.filter(({ Labels }) => Labels[ROLE_LABEL] === role),
  );
  const helper = own.find(({ Labels }) => Labels[PART_LABEL] === 'volume-helper');
  if (!helper) throw usage(`a container of the kept drill ${drill} has stopped`, AGAIN);
  const held = opened.move();
  return {
    name: drill,
    lab,
    nodes: nodes.map(({ Id }) => connectInside(outer, Id)),
    // The list has only the id of an image whose name has moved.
    toolsImage: (await outer.containers.inspect(helper.Id)).Config.Image,
    isThere: () =>
      outer.containers.inspect(container.Id).then(
        ({ State }) => State.Running,
        () => false,
      ),
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  };
}

const AGAIN =
  'Run the drill with --keep, then use the `open` command that the drill prints. A drill that was left running is removed after one day.';

/** Asks an engine that nobody has named only if no embedded lab has the drill. */
async function listEverywhere(request: KeptRequest, opened: AsyncDisposableStack): Promise<Kept[]> {
  const { drill, lab, engine } = request;
  const labs = engine === undefined || isEmbedded(engine) ? await listKeptLabs() : [];
  const meant = labs.filter((name) => lab === undefined || name === lab);
  const embedded = (await Promise.all(meant.map((name) => listIn(connect(hostOfLab(name)), name)))).flat();
  const named = namedEngine(engine);
  const isFound = embedded.some((one) => lab !== undefined || drill === undefined || one.drill === drill);
  if (isFound || isEmbedded(named)) return embedded;
  const address = named ?? (await findEngine()).host;
  if (address === undefined) return embedded;
  const { host } = opened.use(await openEndpoint(address));
  await requireAnswer(address, host);
  return [...embedded, ...(await listIn(connect(host)))];
}

/** @param embedded name of the lab. In an engine, each run is one */
async function listIn(outer: Engine, embedded?: string): Promise<Kept[]> {
  const containers = await outer.containers.list({ filters: { label: [KEPT_LABEL] } });
  // Not each proxy of an engine's socket passes filters on.
  return containers
    .filter(({ Labels, State }) => KEPT_LABEL in Labels && State === 'running')
    .map((container) => ({
      container,
      outer,
      drill: container.Labels[DRILL_LABEL] ?? '',
      lab: embedded ?? container.Labels[RUN_LABEL] ?? '',
    }));
}

/** Returns the newest node that is meant. */
function chooseNode(all: readonly Kept[], { drill, lab }: KeptRequest): Kept {
  const nodes = all
    .filter((one) => ROLE_LABEL in one.container.Labels && (lab === undefined || one.lab === lab))
    .sort((a, b) => b.container.Created - a.container.Created);
  const names = [...new Set(nodes.map((one) => one.drill))].sort();
  if (drill === undefined && names.length > 1)
    throw usage(
      `several drills were left running with --keep: ${names.join(', ')}`,
      `Name one: \`swarm-drill open ${names[0]}\`.`,
    );
  const newest = nodes.find((one) => drill === undefined || one.drill === drill);
  if (newest) return newest;
  throw usage(
    `found no drill${drill === undefined ? '' : ` named "${drill}"`} that was left running with --keep${lab === undefined ? '' : ` in the lab ${lab}`}`,
    names.length > 0 ? `Open one of the drills that were run with --keep: ${names.join(', ')}.` : AGAIN,
  );
}
