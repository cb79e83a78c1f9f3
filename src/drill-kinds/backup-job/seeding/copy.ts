// The directory with the copy of a seeded application: a tar for each node and changed container, two snapshots, and an index.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { SharedSeed } from '../../../drill/shared-seed.ts';
import type { OpenStorage } from '../../../pipeline/backup/storage/open-storage.ts';
import type { Session } from '../../../pipeline/deploy/session.ts';
import type { Working } from '../../../pipeline/verify/application/services/working.ts';
import type { JobDrill } from '../read-job.ts';
import type { CopiedContainer } from './containers.ts';
import type { CopiedMounts } from './mounts.ts';

export interface Context {
  readonly drill: JobDrill;
  readonly session: Session;
  readonly storage: OpenStorage;
  readonly shared: SharedSeed;
}

export interface Copy {
  /** Of the drill file's fields. */
  readonly digest: string;
  readonly mounts: readonly CopiedMounts[];
  readonly containers: readonly CopiedContainer[];
  /** As in `SeededApp`. */
  readonly started: readonly string[];
  readonly services: readonly ServiceState[];
  /** Whether each service is a database or answers requests. */
  readonly allRespond: boolean;
  /** How many files the backup storage has before the first job. */
  readonly storedFiles: number;
  /** How long the first start and the fixtures took. */
  readonly seconds: number;
}

/** `Working`, as plain data. */
export interface ServiceState {
  readonly fullName: string;
  readonly isHealthy: boolean;
  readonly ports: readonly (readonly [port: number, status: number | null])[];
}

export const toState = ({ service: { fullName }, isHealthy, ports }: Working): ServiceState => ({
  fullName,
  isHealthy,
  ports: [...ports].toSorted(([a], [b]) => a - b),
});

export const snapshotIn = ({ copy }: SharedSeed, name: 'unseeded' | 'seeded'): string => join(copy, name);

export const writeCopy = (shared: SharedSeed, copy: Copy): Promise<void> =>
  writeFile(join(shared.copy, 'index.json'), JSON.stringify(copy));

export const readCopy = async (shared: SharedSeed): Promise<Copy> =>
  JSON.parse(await readFile(join(shared.copy, 'index.json'), 'utf8')) as Copy;
