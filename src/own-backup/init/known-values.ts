// Fills in what a script says of its own variables, as far as that needs no program: `BACKUPS=${BACKUPS:-/srv/backups}`.

/** Stands for the folder of the script. It is deep, so that a path stays below it with `..`. */
export const OWN_FOLDER = '/@script/4/3/2/1';

const SELF = String.raw`"?\$(?:0|\{0\}|\{?BASH_SOURCE(?:\[0\])?\}?)"?`;
const RESOLVED = String.raw`"?\$\((?:readlink -[fe]|realpath) +(?:-- +)?${SELF}\)"?`;
const DIRNAME = new RegExp(
  String.raw`\$\( *dirname +(?:-- +)?(?:${SELF}|${RESOLVED}) *\)|\$\{(?:0|BASH_SOURCE(?:\[0\])?)%/\*\}`,
  'g',
);
/** `$(cd /opt/shop/.. && pwd)`, `$(realpath /opt/shop)`. */
const ABSOLUTE =
  /\$\( *(?:cd +(?:-- +|-P +)?"?(\/[^\s"]*)"?([^\s"]*)(?: +&?> ?\S+)*? *(?:&&|;) *pwd(?: -P)?|(?:realpath|readlink -f) +"?(\/[^\s")]*)"?) *\)/g;
const PARENT = /\$\( *dirname +"?(\/[^\s")]*)"? *\)/g;
const ASSIGNMENT =
  /^\s*(?:(?:export|readonly|local|declare(?: -\w+)?)\s+)?(\w+)=(["']?)([^\s"'`$();]*)\2\s*$/;

/** @param commands one for each line */
export function withKnownValues(commands: readonly string[]): string[] {
  const values = new Map([['HOME', '/root']]);
  return commands.map((command) => {
    const filled = command
      .replaceAll(DIRNAME, OWN_FOLDER)
      .replaceAll(/(?<=^|[\s=<])~(?=\/)/g, '/root')
      .replaceAll(
        /\$\{(\w+)(?::?[-=]"?([^{}"]*)"?|:?\?[^{}]*)?\}|\$(\w+)/g,
        (all, braced?: string, fallback?: string, bare?: string) => {
          const name = braced ?? bare ?? '';
          return values.get(name) ?? (fallback || all);
        },
      )
      .replaceAll(PARENT, '$1/..')
      .replaceAll(ABSOLUTE, '$1$2$3');
    const [, name, , value = ''] = ASSIGNMENT.exec(filled) ?? [];
    // What is indented is set only with an option, or in some case.
    if (name !== undefined && values.has(name) && /^\s/.test(filled)) return '';
    if (name !== undefined && value !== '') values.set(name, value);
    else values.delete(/^\s*(?:\w+\s+)?(\w+)=/.exec(filled)?.[1] ?? '');
    // A path counts where it is used.
    return name === undefined || /^\s*export\b/.test(filled) ? filled : '';
  });
}
