// Keeps next to the drill which expectations hold without any data, until something changes that decides it. People commit the file, and other
// machines read it: nothing in it depends on the machine that wrote it.
import { open } from 'node:fs/promises';
import { posix, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { withPlainDigests } from '../../../support/redaction/shown-text.ts';
import { isShownAs } from '../../../formats/expectation-names.ts';
import { isOlderProofOf } from '../../../formats/proof.ts';
import { parseImageName } from '../../../lab/named/name.ts';
import { besideDrill } from '../../../support/beside-drill.ts';
import { utcNow } from '../../../support/clock.ts';
import { readText } from '../../../support/read-text.ts';
import { sha256 } from '../../../support/sha256.ts';
import { writeAtomically } from '../../../support/write-file.ts';
import { hereOf, type ServiceFacts, type StackFacts } from '../../../project/compose/facts.ts';
import { isUpgrade } from '../../../project/drill-file/other-images.ts';
import { type HostFile, listFiles } from '../../deploy/host-files.ts';
import { readCommitted } from '../../../project/mounts/clone.ts';
import type { RestoredStacks } from './restored.ts';
import { describeKeptProof } from './wording/without-data.ts';

const Proof = z.object({
  proof: z.literal(1),
  /** SHA-256 of the drill and its compose files. */
  of: z.string(),
  /** What else decides the answers, by service: see `digestOf`. */
  services: z.record(z.string(), z.string()).optional(),
  at: z.iso.datetime(),
  /** Names of the expectations that hold without any data. */
  holds: z.array(z.string()),
});
type Proof = z.infer<typeof Proof>;
type Digests = NonNullable<Proof['services']>;

const fileOf = (drillFile: string): string => besideDrill(drillFile, 'proof.json');

/** Returns the expectations that held in the last run on empty volumes; undefined if that run says nothing about tonight. */
export async function readProof(
  restored: RestoredStacks,
  drillFile: string,
): Promise<readonly string[] | undefined> {
  // There may be none, or a merge may have damaged it.
  const known = await readText(fileOf(drillFile))
    .then((text) => Proof.parse(JSON.parse(text)))
    .catch(() => undefined);
  if (!known) return undefined;
  const now = await digestsOf(restored, drillFile, withoutPasswords);
  if (known.of === now.of && known.services && isDeepStrictEqual(known.services, now.services ?? {}))
    return known.holds;
  if (!isOlderProofOf(known, await digestsOf(restored, drillFile, (text) => text))) return undefined;
  if (now.services) await write(restored, drillFile, { ...known, ...now });
  return known.holds;
}

/** Best effort: without the file, the next drill starts the stacks on empty volumes again. */
export async function keepProof(
  restored: RestoredStacks,
  drillFile: string,
  holds: readonly string[],
): Promise<void> {
  const { of, services } = await digestsOf(restored, drillFile, withoutPasswords);
  if (services)
    await write(restored, drillFile, {
      proof: 1,
      of,
      services,
      at: utcNow(),
      holds: holds.map(withPlainDigests),
    });
}

/** Whether a proof lists the expectation with this name. */
export const isAmong = (name: string, holds: readonly string[]): boolean =>
  holds.some((stored) => isShownAs(withPlainDigests(name), withPlainDigests(stored)));

function describeProof({ holds }: Proof, { answers }: RestoredStacks, file: string): string {
  // Two expectations look the same if they differ only in redacted text.
  const passed = answers.flatMap(({ question: { name, claim } }, index) =>
    isAmong(name, holds) ? { entry: index + 1, claim } : [],
  );
  return describeKeptProof(relative(process.cwd(), file), holds.length === 0 ? undefined : passed);
}

async function write(restored: RestoredStacks, drillFile: string, proof: Proof): Promise<void> {
  // The file is about the images of the compose files.
  if (isUpgrade(restored.session)) return;
  const file = fileOf(drillFile);
  await writeAtomically(file, `${JSON.stringify(proof, undefined, 2)}\n`).then(
    () => console.log(describeProof(proof, restored, file)),
    () => undefined,
  );
}

/** Returns a text as it goes into a digest. @param name of its variable or file */
type Mask = (text: string, name?: string) => string;

/** Narrower than elsewhere: a change of `KEYCLOAK_IMPORT` or `proxy_pass` has to end the proof. */
const OF_PASSWORD = /(?:pass(?:w(?:or)?d)?|secret|token|[._]key|_pwd)(?:\.txt)?$/i;
const PASSWORD_IN_TEXT =
  /((?:passw(?:or)?d|requirepass)['"]?(?: ?[:=,] ?| )|(?:pass|secret|token)['"]? ?[:=] ?)(?:'[^'\n]*'|"[^"\n]*"|[^\s,]+)/gi;

/** Whoever reads the proof has the drill file, and may lack the others. Passwords decide who is let in, not what there is. */
const withoutPasswords: Mask = (text, name = '') =>
  OF_PASSWORD.test(name)
    ? ''
    : text.replaceAll(PASSWORD_IN_TEXT, '$1').replaceAll(/(:\/\/[^/\s:@]*):[^/\s]*@/g, '$1@');

const digestsOf = async (restored: RestoredStacks, drillFile: string, mask: Mask) => ({
  of: await digestOfFiles(restored, drillFile, mask),
  services: await digestOfServices(restored, mask).catch(() => undefined),
});

async function digestOfFiles(
  { session, runbook }: RestoredStacks,
  drillFile: string,
  mask: Mask,
): Promise<string> {
  const files = session.stacks.flatMap((stack) => stack.files.map((file) => hereOf(stack, file)));
  const texts = await Promise.all([
    readText(drillFile),
    ...files.map(async (file) => mask(await readText(file))),
  ]);
  return sha256(JSON.stringify(runbook ? [...texts, runbook.runbook.digest] : texts));
}

async function digestOfServices(restored: RestoredStacks, mask: Mask): Promise<Digests> {
  const { stacks, leftOut, ofProject } = restored.session;
  const digests: Digests = {};
  const mounted = (await Promise.all((ofProject ?? []).map(listFiles))).flat();
  for (const stack of stacks)
    for (const service of stack.services)
      if (!leftOut.has(service.fullName))
        digests[service.fullName] = await digestOf(service, stack, restored, { mounted, mask });
  return digests;
}

/**
 * Returns four digits for the image behind the tag, the values of variables, and the files and configs that the service mounts. A longer
 * digest would help to guess a password that `mask` does not recognise.
 */
async function digestOf(
  { image, run, environment, labels, mounts, configs }: ServiceFacts,
  stack: StackFacts,
  { session, found }: RestoredStacks,
  { mounted, mask }: { readonly mounted: readonly HostFile[]; readonly mask: Mask },
): Promise<string> {
  const { local } = parseImageName(image);
  const fact = session.swarm.lab.images.find(({ reference }) => reference === local);
  // What is built on each machine differs in its bytes.
  const software = fact?.origin === 'debian' ? fact.source : fact?.digest;
  const files = mounts.flatMap(({ source, target }) =>
    mounted
      .filter(({ path, isLink }) => !isLink && (path === source || path.startsWith(`${source}/`)))
      .map((file) => ({ file, name: posix.join(target, posix.relative(source, file.path)) })),
  );
  const contents = files
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(async ({ file, name }) => [name, await digestOfFile(file, mask)]);
  const values = stack.configs
    .filter(({ name }) => configs.includes(name))
    .map(async ({ name, fullName, file }) => {
      const external = found.externals.find((one) => one.kind === 'config' && one.name === fullName);
      return [
        name,
        file === undefined
          ? sha256(Buffer.from(mask(external?.value.toString('latin1') ?? '', name), 'latin1'))
          : await digestOfFile({ from: hereOf(stack, file) }, mask),
      ];
    });
  const variables = Object.fromEntries(
    Object.entries(environment).map(([name, value]) => [name, mask(value, name)]),
  );
  const all = [local, software, mask(run), variables, labels, await Promise.all([...contents, ...values])];
  return sha256(JSON.stringify(all)).slice(0, 4);
}

/** In bytes. A map that a service mounts may have gigabytes. */
const READ = 1024 * 1024;

/** As the lab gets it, with line ends as on Linux: Git may check the file out with others. */
async function digestOfFile(
  { from, otherIn }: Pick<HostFile, 'from' | 'otherIn'>,
  mask: Mask,
): Promise<string> {
  const digestOfStart = (start: Buffer, size: number): string =>
    sha256(
      JSON.stringify([mask(start.toString('latin1').replaceAll('\r\n', '\n'), from), size > READ && size]),
    );
  if (otherIn !== undefined) {
    const committed = await readCommitted(otherIn, from);
    return digestOfStart(committed.subarray(0, READ), committed.length);
  }
  await using file = await open(from);
  const { size } = await file.stat();
  const { buffer, bytesRead } = await file.read(Buffer.alloc(Math.min(size, READ)), 0, null, 0);
  return digestOfStart(buffer.subarray(0, bytesRead), size);
}
