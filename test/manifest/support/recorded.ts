// Reads the manifest that a test machine has written.
import { Readable } from 'node:stream';
import type { Manifest, Table } from '../../../src/pipeline/verify/production/manifest/format.ts';
import { readManifest } from '../../../src/pipeline/verify/production/manifest/read.ts';
import type { NewMachine } from '../../restore/support/machines.ts';

export async function readRecorded({ root }: NewMachine, path: string): Promise<Manifest> {
  const bytes = Buffer.from(await root.ok(`base64 ${path}`), 'base64');
  return readManifest(async () => Readable.from([bytes]), path);
}

/** Returns the tables of all databases of a service, by name. */
export const tablesOfService = ({ servers }: Manifest, name: string): Record<string, Table> =>
  Object.fromEntries(
    servers
      .filter(({ service }) => service === name)
      .flatMap(({ databases }) => databases.flatMap(({ tables }) => tables.map((one) => [one.name, one]))),
  );
