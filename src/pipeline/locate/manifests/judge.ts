// Decides which manifests describe this backup, and which are damaged, stale or absent.
import type { Manifest } from '../../verify/production/manifest/format.ts';
import { MAX_GAP } from './areas.ts';
import type { ReadFile } from './read-files.ts';
import { found } from './wording.ts';
import type { Finding } from '../../../model/finding.ts';
import type { ManifestAdvice } from '../../../model/production.ts';

export interface FoundManifests {
  /** The complete, fresh manifest of each node. */
  readonly usable: readonly {
    readonly manifest: Manifest;
    readonly path: string;
    readonly pointName: string;
  }[];
  /** The text of each includes its remedy. */
  readonly problems: readonly Finding[];
  /** Set if the backup job writes no manifest yet. */
  readonly advice?: ManifestAdvice;
}

interface Expected {
  /** The nodes that had a manifest before. */
  readonly nodes: readonly string[];
  /** The time of the restored data in ms, if an older backup was requested. */
  readonly until: number | undefined;
}

/** In ms. A job may run every quarter of an hour. */
const LATER_RUN = 5 * 60_000;

/** @param files the closest to the backup first @returns also the nodes that the next drill must expect */
export function judgeManifests(
  files: readonly ReadFile[],
  { nodes, until = Infinity }: Expected,
): FoundManifests & { readonly nodes: string[] } {
  const ageOf = ({ takenAt, writtenAt }: ReadFile): number => Math.min(takenAt, until) - writtenAt;
  const isStale = (file: ReadFile): boolean => ageOf(file) > MAX_GAP;
  // A later backup has overwritten the manifest of the requested one.
  const isLater = ({ manifest, writtenAt }: ReadFile): boolean =>
    (manifest ? Date.parse(manifest.startedAt) : writtenAt) > until + LATER_RUN;
  const complete = files.flatMap(({ manifest, ...file }) => (manifest ? { ...file, manifest } : []));
  const byNode = Map.groupBy(complete, ({ manifest }) => manifest.node);
  const best = [...byNode.values()].flatMap(
    (own) => own.find((one) => !isStale(one) && !isLater(one)) ?? own.slice(0, 1),
  );
  const usable = best.filter((one) => !isStale(one) && !isLater(one));

  const members = usable.flatMap(({ manifest }) => manifest.swarmNodes ?? []);
  const isMember = (node: string): boolean => members.length === 0 || members.includes(node);
  // The only host has a new name.
  const isRenamed = nodes.length === 1 && best.length === 1 && members.length === 0;
  const absent = isRenamed ? [] : nodes.filter((node) => !byNode.has(node) && isMember(node));
  const stale = best.filter((one) => isStale(one) && isMember(one.manifest.node));
  const unreadable = files
    .filter((one) => !isLater(one) && !(isStale(one) && usable.length > 0))
    .flatMap(({ problem }) => problem ?? []);
  return {
    usable: usable.map(({ manifest, path, pointName }) => ({ manifest, path, pointName })),
    problems: [
      ...unreadable,
      ...stale.map((one) =>
        found('manifest-too-old', {
          path: one.path,
          recoveryPoint: one.pointName,
          secondsBeforeBackup: ageOf(one) / 1000,
        }),
      ),
      // An unreadable file does not name its node.
      ...(absent.length > unreadable.length ? [found('node-manifest-missing', { nodes: absent })] : []),
    ],
    nodes: [...[...usable, ...stale].map(({ manifest }) => manifest.node), ...absent].sort(),
  };
}

/** Returns the nodes that a manager's manifest lists, and that have none of their own. */
export const findUnrecordedNodes = (manifests: readonly Pick<Manifest, 'node' | 'swarmNodes'>[]): string[] =>
  [...new Set(manifests.flatMap(({ swarmNodes = [] }) => swarmNodes))].filter(
    (member) => !manifests.some(({ node }) => node === member),
  );
