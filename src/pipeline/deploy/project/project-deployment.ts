// Projects on one node, deployed by `docker compose` itself. A service has no container until it may start: the engine would fill an empty
// volume from the image as soon as there is one.
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import { labFailure } from '../../../support/errors.ts';
import { step } from '../../../support/trace.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { hereOf, type StackFacts } from '../../../project/compose/facts.ts';
import { composeReason, UNKNOWN_FIELD } from '../../../project/compose/project/compose-config.ts';
import { type Fields, isFields } from '../../../project/compose/raw.ts';
import { listOwn } from '../containers.ts';
import { serviceOf } from '../../../lab/swarm/service/containers.ts';
import { externalNetworksOf, type ReadValue } from '../externals.ts';
import { copyFiles, createBindSources } from '../host-files.ts';
import { type Deployment, servicesOf, type Session, servicesToStart } from '../session.ts';
import { adaptProject, type NodeFacts, valuePathOf } from './adapt-project.ts';
import { buildImages } from './build-images.ts';
import { nodeOfProjects, runCompose, writeComposeFile } from './run-compose.ts';
import { startServices } from './start-services.ts';

export const projectDeployment = (session: Session): Deployment => ({
  async deploy(values) {
    const node = nodeOfProjects(session.swarm);
    const { stacks, ofProject = [], restoredFiles: restored = [] } = session;
    const [differences] = await Promise.all([prepareProjects(session, values), createVolumes(session)]);
    for (const stack of stacks)
      await Promise.all([
        createBindSources(node, stack, { ofProject, restored }),
        copyObjectFiles(node, stack),
      ]);
    for (const Name of externalNetworksOf(session.stacks))
      await node.engine.networks.create({ Name, Driver: 'bridge' });
    return differences;
  },

  async describeChanges() {
    const node = await readNode(nodeOfProjects(session.swarm));
    return session.stacks.flatMap((stack) => adaptProject(stack, { ...session, node }).differences);
  },

  async release(limit, names) {
    const released = servicesToStart(session).filter(({ fullName }) => names?.includes(fullName) ?? true);
    // In the order of the drill file: one may need a network of another.
    for (const stack of session.stacks) {
      const own = stack.services.filter((service) => released.includes(service));
      await startServices(session, stack, own, limit);
    }
  },

  async hold() {
    const { engine } = nodeOfProjects(session.swarm);
    const names = servicesOf(session).map(({ fullName }) => fullName);
    const containers = (await listOwn(engine)).filter((one) => names.includes(serviceOf(one)));
    await Promise.all(containers.map(({ Id }) => ignoreNotFound(engine.containers.remove(Id))));
  },
});

/** Creates the volumes that the node lacks. In the lab's compose files they are external, so Compose does not. */
export async function createVolumes(session: Session): Promise<void> {
  const node = nodeOfProjects(session.swarm);
  const facts = await readNode(node);
  const names = session.stacks.flatMap((stack) => adaptProject(stack, { ...session, node: facts }).volumes);
  await Promise.all([...new Set(names)].map((Name) => node.engine.volumes.create({ Name })));
}

async function readNode(node: Node): Promise<NodeFacts> {
  const [{ NCPU }, routes] = await Promise.all([node.engine.info(), node.exec(['ip', '-4', 'route'])]);
  // The bridges of projects are not the lab's own.
  const subnets = routes
    .split('\n')
    .flatMap((line) => (line.includes(' br-') ? [] : (/^[\d.]+\/\d+/.exec(line) ?? [])));
  return { processors: NCPU, subnets };
}

/** Compose mounts these files as they are, and a service may run as any user. */
async function putValues(node: Node, values: readonly ReadValue[]): Promise<void> {
  if (values.length === 0) return;
  await copyFiles(node, [], Object.fromEntries(values.map(({ name, value }) => [valuePathOf(name), value])));
  await node.exec(['chmod', '444', ...values.map(({ name }) => valuePathOf(name))]);
}

/** Gives the node the compose files as the lab needs them, and the images to be built. @returns what is not as in the user's files */
export async function prepareProjects(session: Session, values: readonly ReadValue[]): Promise<string[]> {
  const node = nodeOfProjects(session.swarm);
  const [facts] = await Promise.all([readNode(node), putValues(node, values)]);
  const all: string[] = [];
  for (const stack of session.stacks) {
    const { config, differences } = adaptProject(stack, { ...session, node: facts });
    const [unknown, built] = await step(`prepare the project ${stack.name}`, () =>
      Promise.all([writeAccepted(session, stack, config), buildImages(session, stack)]),
    );
    all.push(...differences, ...unknown, ...built);
  }
  return all;
}

/** Copies the files of secrets and configs. Their owner on this machine means nothing on the node. */
export async function copyObjectFiles(node: Node, stack: StackFacts): Promise<void> {
  const paths = [...stack.secrets, ...stack.configs].flatMap(({ file }) => file ?? []);
  const files = paths.map((path) => ({ path, from: hereOf(stack, path), mode: 0o444 }));
  if (files.length > 0) await copyFiles(node, files);
}

/**
 * Writes the compose file. The Compose that has read the project may be newer than that of the lab.
 * @returns a sentence for each field that had to be left out @throws DrillError `compose-failed`
 */
async function writeAccepted(session: Session, stack: StackFacts, config: Fields): Promise<string[]> {
  await writeComposeFile(session.swarm, stack, config);
  const output = await runCompose(session.swarm, stack, ['config', '--quiet']);
  if (output === undefined) return [];
  const [, parent = '', ...names] = UNKNOWN_FIELD.exec(output) ?? [];
  const path = `${parent}.${names.find(Boolean) ?? ''}`;
  const smaller = without(config, path) as Fields;
  if (JSON.stringify(smaller) === JSON.stringify(config))
    throw labFailure(`docker compose in the lab rejects ${stack.name}: ${composeReason(output)}`, {
      code: 'compose-failed',
      output,
    });
  const difference = `${path.replace(/^services\./, '')}: ignored, because Compose in the lab does not support it`;
  return [difference, ...(await writeAccepted(session, stack, smaller))];
}

/** @param path keys with dots between them; a key may have dots itself */
function without(value: unknown, path: string): unknown {
  const below = (key: string, one: unknown): unknown =>
    path.startsWith(`${key}.`) ? without(one, path.slice(key.length + 1)) : one;
  if (Array.isArray(value)) return value.map((one, index) => below(String(index), one));
  if (!isFields(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([key, one]) => (key === path ? [] : [[key, below(key, one)]])),
  );
}
