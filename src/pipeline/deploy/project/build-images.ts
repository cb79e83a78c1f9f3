// Builds the images of a project that the lab could not get, from what a fresh clone has of their folders.
import { join, relative } from 'node:path';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import { labFailure } from '../../../support/errors.ts';
import { lastLine } from '../../../support/program/command-reason.ts';
import { operatorCommand, step } from '../../../support/trace.ts';
import type { BuildFacts, ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { fieldsOf } from '../../../project/compose/raw.ts';
import { isWithin, readProject } from '../../../project/mounts/project.ts';
import { copyFiles, type HostFile, listFiles } from '../host-files.ts';
import type { Session } from '../session.ts';
import { folderOf, nodeOfProjects, runCompose, writeComposeFile } from './run-compose.ts';

/** @returns for each image that was built, a sentence for the report @throws DrillError `not-built`, which says nothing about the backup */
export async function buildImages(session: Session, stack: StackFacts): Promise<string[]> {
  const { swarm, leftOut } = session;
  const node = nodeOfProjects(swarm);
  const differences: string[] = [];
  // One after the other: several services may have the same image.
  for (const service of stack.services) {
    const { name, fullName, image, inProject } = service;
    const from = inProject?.built?.from;
    if (!from || leftOut.has(fullName) || (await ignoreNotFound(node.engine.images.inspect(image)))) continue;
    await step(
      `build the image of ${name}`,
      () => buildImage(session, stack, service, from),
      operatorCommand(node, `docker compose -p ${stack.name} build ${name}`),
    );
    differences.push(`${name}: its image was built in the lab, and is not the one that production runs`);
  }
  return differences;
}

async function buildImage(
  session: Session,
  stack: StackFacts,
  { name, image }: ServiceFacts,
  from: BuildFacts,
): Promise<void> {
  const { swarm } = session;
  const context = `${folderOf(stack)}/build/${name}`;
  const dockerfile = `${context}.Dockerfile`;
  await copyFiles(nodeOfProjects(swarm), await listContext(session, stack, from.context, context), {
    [dockerfile]: from.dockerfile.replaceAll(NEEDS_REGISTRY, ''),
    // A build may need no file.
    [`${context}/.keep`]: '',
  });
  const { args, target } = fieldsOf(fieldsOf(fieldsOf(stack.project?.config.services)[name]).build);
  const services = { [name]: { image, build: { context, dockerfile, args, target } } };
  await writeComposeFile(swarm, stack, { name: stack.name, services }, 'build.yml');
  const output = await runCompose(swarm, stack, ['--file', 'build.yml', 'build']);
  if (output === undefined) return;
  throw labFailure(
    `the image of the service ${name} can't be built in the lab, which has no network: ${lastLine(output) ?? ''}`,
    {
      code: 'not-built',
      output,
      hint: `Run \`docker compose build ${name}\` on this machine: the drill then uses the built image. Or write the image to a file with \`docker save ${image}\`, and list that file under \`images\` in the drill file.`,
    },
  );
}

/** The line that names another parser, and digests, which `docker save` has lost. */
const NEEDS_REGISTRY = /^#\s*syntax\s*=.*|@sha256:[0-9a-f]{64}/gim;

/** Without git, everything but the data that services keep in the folder. @param onNode where the folder is to be */
async function listContext(
  { ofProject = [] }: Session,
  stack: StackFacts,
  context: string,
  onNode: string,
): Promise<HostFile[]> {
  const folder = (await readProject(stack)).look(context);
  const data = stack.services
    .flatMap(({ mounts }) => mounts.filter(({ kind, readOnly }) => kind === 'bind' && !readOnly))
    .map(({ source }) => source)
    .filter(
      (source) =>
        source !== context && isWithin(source, context) && !ofProject.some(({ path }) => path === source),
    );
  const except = folder.clone ? [] : data.map((source) => join(onNode, relative(context, source)));
  return listFiles({ ...folder, path: onNode, except });
}
