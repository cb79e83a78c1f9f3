// A method that backs up the data files of a Valkey or Redis server. Both record what the server held, and a restore has a server load the
// files and compares it with that.
import type { ArtifactReader, ArtifactWriter, Limit, Method } from '../../../../model/method.ts';
import { fillDirectory, packFiles } from '../../../../lab/containers/data-directory.ts';
import { restoreIntoEmptyVolume } from '../../../../lab/containers/empty-volume.ts';
import type { Volume } from '../../../../lab/containers/volume.ts';
import { defineMethod } from '../define.ts';
import { loadAndComplete, type LoadedKeys } from '../../../../databases/valkey/load.ts';
import {
  describeServer,
  readSourceWarnings,
  type AppendOnly,
  type Held,
  type KeyValueMetadata,
  type ServerDescription,
} from '../../../../databases/valkey/server.ts';
import {
  openKeyValueClient,
  type KeyValueService,
  type ServiceClient,
} from '../../../../databases/valkey/client.ts';

interface KeyValueMethodDefinition {
  readonly name: string;
  readonly limits: readonly Limit[];
  /** Whether it stores the AOF (`yes`) or a snapshot (`no`). */
  readonly stores: AppendOnly;
  readonly backup: (
    source: { readonly client: ServiceClient; readonly server: ServerDescription; readonly volume: Volume },
    artifact: ArtifactWriter,
  ) => Promise<Held>;
  /** Puts the stored files into the volume. */
  readonly restore: (artifact: ArtifactReader<KeyValueMetadata>, volume: Volume) => Promise<void>;
}

/** Of every copy of a server's data files. */
export const DATA_ONLY: Limit = {
  sentence:
    "server settings and users that are stored outside the data directory: the restored server gets them from the service's command line, secrets and image",
};

const SETTINGS = 'settings.tar';

export const defineKeyValueMethod = ({
  name,
  limits,
  stores,
  backup,
  restore,
}: KeyValueMethodDefinition): Method<KeyValueService, Volume, LoadedKeys> =>
  defineMethod<KeyValueService, Volume, LoadedKeys, KeyValueMetadata>({
    name,
    limits,

    async backup(service, artifact) {
      const client = await openKeyValueClient(service);
      const server = await describeServer(client);
      const volume = { swarm: service.swarm, node: client.task.node, name: server.volume };
      const held = await backup({ client, server, volume }, artifact);
      // Encrypted, as everything is: they hold passwords.
      if (server.settingsFiles.length > 0)
        await packFiles(volume, server.path, server.settingsFiles, (tar) => artifact.put(SETTINGS, tar));
      return { ...server, ...held, warnings: await readSourceWarnings(client, server) };
    },

    restore: (artifact, volume) => {
      const { metadata: recorded } = artifact;
      return restoreIntoEmptyVolume(volume, recorded, async () => {
        await restore(artifact, volume);
        if (recorded.settingsFiles.length > 0) await fillDirectory(volume, recorded, artifact.open(SETTINGS));
        return loadAndComplete(volume, recorded, stores);
      });
    },
  });
