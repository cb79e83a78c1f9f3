// Refuses an engine that is older than that of the backup, because it silently drops the settings that it does not know.
import { finding } from '../../support/errors.ts';
import type { Manager } from '../engine/manager.ts';
import type { Manifest } from '../file/manifest.ts';

/** @throws DrillError `older-engine` */
export async function requireEngineVersion(
  { engine, name }: Pick<Manager, 'engine' | 'name'>,
  manifest: Pick<Manifest, 'engine'>,
): Promise<void> {
  const { ServerVersion } = await engine.info();
  const major = Number.parseInt(manifest.engine, 10);
  if (Number.parseInt(ServerVersion, 10) < major)
    throw finding(
      `the backup is from Docker ${manifest.engine}, but ${name} runs Docker ${ServerVersion}, which drops the settings that it does not know`,
      {
        code: 'older-engine',
        hint: `Install Docker ${major} or newer. To accept the loss instead, add --allow-older-engine.`,
      },
    );
}
