// The words of the check of production's manifest itself, and what `validate` says about the manifest.
import { defineFindings, type Message } from '../../../../model/finding.ts';
import { describeAdvice, type ManifestAdvice } from '../../../../model/production.ts';
import { formatDate } from '../../../../sources/wording.ts';
import { count } from '../../../../support/count.ts';
import type { Manifest } from '../manifest/format.ts';

export const FIX_MANIFEST =
  'Run `swarm-drill manifest --strict` in production, and fix what it warns of. After a timeout, raise its `--timeout` or `--count-timeout`';

export const found = defineFindings({
  'project-not-in-manifest': ({ project }: { project: string }) => ({
    text: `the manifest has no project ${project}`,
    advice:
      "Write the manifest while the containers exist, and use production's project name in `swarm-drill manifest` and in the drill. If the manifest is meant for other projects, set `manifest: false` in the drill file",
  }),
  'service-not-in-manifest': ({ subject, services }: { subject: string; services: readonly string[] }) => ({
    text: `${subject} is not compared with production: the manifest found no container of ${services.join(', ')}`,
    advice: 'Run `swarm-drill manifest` on the node of the service, before the backup job stops it',
  }),
  'swarm-node-without-manifest': ({ subject }: { subject: string }) => ({
    text: `the backup has no manifest of the swarm node ${subject}, so data on that node may be missing`,
    advice:
      'Run `swarm-drill manifest` on that node too, and back up its file. If the backup already has it, set `manifest` in the drill file to a pattern that matches the files of all nodes. If the node has no data of this application, run the suggested `accept` command',
  }),
  'production-mount-not-fully-listed': ({ subject, reason }: { subject: string; reason: string }) => ({
    text: `the manifest failed to record all of ${subject}: ${reason}`,
    advice: FIX_MANIFEST,
  }),
  'manifest-of-other-projects': () => 'the manifest has none of them',
});

export const MANIFEST_CHECK = {
  name: "the backup has a current manifest of the drill's projects",
  doesNotProve: 'that production was intact when the manifest was written',
} as const;

/** Each problem ends with a period. */
export const joinProblems = (problems: readonly Message[]): Message => ({
  text: problems.map(({ text }) => text).join(' '),
});

export function describeWritten(manifests: readonly Manifest[]): string {
  const written = manifests.map(
    ({ node, startedAt }) => `on ${node} at ${startedAt.slice(0, 16).replace('T', ' ')} UTC`,
  );
  return `written ${written.join(', and ')}`;
}

export const PROVEN_BY_MANIFEST =
  "no expectation needs the data, but all of it matches production's manifest";

export const describeNoManifest = (advice: ManifestAdvice): string =>
  `the backup has none; it is optional. ${describeAdvice(advice)}`;

type ToCompare = Readonly<Record<'files' | 'mounts' | 'tables' | 'databases', number>>;

/** @param own undefined if the manifest has no project of the drill */
export function describeManifest(
  path: string,
  { node, endedAt }: Manifest,
  own: ToCompare | undefined,
): string {
  const contents = own
    ? `the restore will be compared with ${count(own.files, 'file')} in ${count(own.mounts, 'mount')} and ${count(own.tables, 'table')} in ${count(own.databases, 'database')}`
    : 'it has no project of this drill, so nothing in it will be compared';
  return `${path} (${node}, ${formatDate(new Date(endedAt))}): ${contents}`;
}
