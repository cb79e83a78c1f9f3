// A run that selects no drill may exit with 0. Nobody reads the log of a green job, so GitHub also gets an annotation and a summary.
import { appendFile } from 'node:fs/promises';

export async function warnOfNoDrills(tags: readonly string[]): Promise<void> {
  const warning = `no drill has the tag ${tags.join(' or ')}, so nothing was tested`;
  const summary = process.env['GITHUB_STEP_SUMMARY'];
  if (!summary) return console.error(`warning: ${warning}`);
  console.error(`::warning title=swarm-drill::${warning}`);
  // The annotation is enough if the file is out of reach, as in a container.
  await appendFile(summary, `> [!WARNING]\n> swarm-drill: ${warning}.\n`).catch(() => undefined);
}
