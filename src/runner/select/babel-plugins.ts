// Two plugins for the Babel in jiti. It keeps line numbers only as long as no statement moves above an earlier one.

interface Statement {
  loc?: unknown;
  source?: unknown;
  kind?: string;
  writtenKind?: string;
}

interface ProgramPath {
  readonly node: { body: Statement[] };
  pushContainer(list: 'body', statement: object): void;
}

/** Imports move to the top. One with a position would push all code above it down to its line. */
const importsWithoutPosition = {
  visitor: {
    'ImportDeclaration|ExportAllDeclaration|ExportNamedDeclaration'({ node }: { node: Statement }) {
      if (node.source) node.loc = undefined;
    },
  },
};

/** For `using` at the top level, Babel moves functions up and loses exports. It gets it right in a block, once the exports are assignments. */
const usingInBlock = {
  pre({ path }: { path: ProgramPath }) {
    for (const node of path.node.body)
      if (node.kind?.endsWith('using')) Object.assign(node, { kind: 'const', writtenKind: node.kind });
  },
  visitor: {
    Program: {
      exit(path: ProgramPath) {
        if (!path.node.body.some((node) => node.writtenKind)) return;
        const body = path.node.body.splice(0);
        for (const node of body) if (node.writtenKind) node.kind = node.writtenKind;
        path.pushContainer('body', { type: 'BlockStatement', body, directives: [] });
      },
    },
  },
};

export const BABEL_PLUGINS = [importsWithoutPosition, usingInBlock];
