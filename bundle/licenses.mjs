// The licenses of the packages that went into a bundle: most ask for being passed on.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns name, version and license of this program and of each package, as one text.
 * @param {string} root of the clone
 * @param {readonly string[]} files that were bundled, relative to it
 */
export function licensesOf(root, files) {
  const packages = new Set(
    files.flatMap((file) => /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []),
  );
  return ['.', ...[...packages].sort()].map((directory) => licenseOf(join(root, directory))).join('');
}

/** @param {string} directory of a package */
function licenseOf(directory) {
  const { name, version, license } = JSON.parse(readFileSync(join(directory, 'package.json'), 'utf8'));
  const files = readdirSync(directory).filter((file) => /^(?:licen[sc]e|notice)/i.test(file));
  const texts = files.map((file) => readFileSync(join(directory, file), 'utf8').trim());
  return `\n${[`${name} ${version}: ${license}`, ...texts].join('\n\n')}\n`;
}
