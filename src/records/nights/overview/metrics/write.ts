// Writes the files of metrics, each whole: the textfile collector may read at any moment.
import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { replaceAtomically } from '../../../../support/write-file.ts';
import type { History } from '../../../history/history.ts';
import type { Status } from '../status/status.ts';
import { buildFamilies, type Family, type Sample } from './families.ts';

/** @param files Prometheus text for a name that ends with `.prom`, else OpenMetrics @throws what the file system says */
export async function writeMetrics(
  files: readonly string[],
  history: History,
  status: Status,
): Promise<void> {
  const families = buildFamilies(history, status);
  for (const file of files) {
    await mkdir(dirname(file), { recursive: true });
    const text = formatMetrics(families, file.endsWith('.prom'));
    await replaceAtomically(file, async (temporary) => {
      await writeFile(temporary, text);
      // The exporter has an account of its own, and schedulers start runs with a umask that keeps others out.
      await chmod(temporary, 0o644);
    });
  }
}

/**
 * OpenMetrics 1.0 (https://prometheus.io/docs/specs/om/open_metrics_spec/), or with `isPrometheusText` what the textfile collector of
 * node_exporter reads (https://prometheus.io/docs/instrumenting/exposition_formats/): its metadata names counters with their suffix, and
 * units and the end are comments there.
 */
export function formatMetrics(families: readonly Family[], isPrometheusText: boolean): string {
  const lines = families
    .filter(({ samples }) => samples.length > 0)
    .flatMap(({ name, type, help, samples }) => {
      const sampleName = type === 'counter' ? `${name}_total` : name;
      const described = isPrometheusText ? sampleName : name;
      const [, unit] = /_(seconds|bytes)$/.exec(name) ?? [];
      return [
        `# TYPE ${described} ${type}`,
        ...(unit === undefined ? [] : [`# UNIT ${name} ${unit}`]),
        `# HELP ${described} ${help}`,
        ...samples.map((sample) => formatSample(sampleName, sample)),
      ];
    });
  return [...lines, '# EOF\n'].join('\n');
}

function formatSample(name: string, { labels, value }: Sample): string {
  const escape = (text: string): string =>
    text.replaceAll(/[\\"]/g, String.raw`\$&`).replaceAll('\n', String.raw`\n`);
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escape(text)}"`);
  return `${name}${pairs.length > 0 ? `{${pairs.join(',')}}` : ''} ${value}`;
}
