// What each server in the place of a store is to a drill: it takes files, and answers under the names that the runbook knows.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { countFiles } from '../../../verify/trends/count-files.ts';
import { execInContainer } from '../../../../lab/engine/process.ts';
import type { Aspect } from '../../../../model/aspect.ts';
import type { StoredFile, StoredItem } from '../../../../sources/store.ts';
import type { Server } from '../../../../lab/swarm/site.ts';
import { type Arrived, compareListing, LIST } from '../../files.ts';
import { unpackCommand } from '../../unpack.ts';
import { tarOfFile } from '../../write-mounted-file.ts';

/** Connections to this host and port go to the server. */
export interface Route {
  /** A name or an address. */
  readonly host: string;
  readonly port: number;
  /** `address:port` in the lab. */
  readonly to: string;
}

export interface OpenServer<A> {
  readonly routes: readonly Route[];
  /** What a client needs to trust it: lines of `known_hosts`, or a certificate. */
  readonly trust: { readonly hostKeys?: string; readonly certificate?: string };
  readonly put: (address: A, files: Files) => Promise<Arrived>;
  readonly directoryOf: (address: A) => ServerDirectory;
  readonly server: Server;
}

/** The directory in a server's container through which the files at an address are written and read. */
export interface ServerDirectory {
  readonly server: Server;
  readonly path: string;
  /** For a bucket: moves the directory's files into it. */
  readonly upload?: () => Promise<unknown>;
  /** For a bucket: copies its objects to the directory. @returns what their metadata has, and the files lack */
  readonly download?: () => Promise<readonly Aspect[]>;
  /** For a bucket: lets `change` work on the files of the directory, and replaces the objects with them. */
  readonly edit?: <T>(change: () => Promise<T>) => Promise<T>;
}

/** A folder, or a file with its entry in the store. */
export interface Files {
  readonly item: StoredItem;
  readonly mounted?: StoredFile | undefined;
}

export const readScript = (name: string): string => readFileSync(join(import.meta.dirname, name), 'utf8');

/** Puts the files at this path of the server, and compares them there with what the store lists. */
export async function putOnServer(
  { engine, container }: Server,
  path: string,
  { item, mounted }: Files,
): Promise<Arrived> {
  const folder = mounted ? posix.dirname(path) : path;
  await execInContainer(engine, container, ['mkdir', '-p', folder]);
  const argv = mounted
    ? ['tar', '-x', '--numeric-owner', '-C', '/']
    : unpackCommand(folder, await item.packed());
  await execInContainer(engine, container, argv, {
    input: mounted ? tarOfFile(path, item, mounted) : await item.open(),
  });
  const entries = mounted ? [{ ...mounted, path: posix.basename(path) }] : item.entries;
  const listing = await engine.containers.startProcess(container, ['find', folder, ...LIST]);
  return { ...(await compareListing(listing.io, entries)), counted: countFiles(entries) };
}
