// The text that `pg_dump shop` prints for the shop: its rows with COPY, the owner of a table, and the grants to a role for reports.
export const dumpHead = `--
-- PostgreSQL database dump
--

-- Dumped from database version 17.5
-- Dumped by pg_dump version 17.5

SET statement_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;

`;
export const dumpEnd = `
--
-- PostgreSQL database dump complete
--
`;

export interface DumpOptions {
  /** When the last order was made. */
  readonly until?: Date;
  /** May read the orders. */
  readonly reader?: string;
}

export function dumpOfShop({ until = new Date(), reader }: DumpOptions = {}): string {
  const rows = Array.from({ length: 500 }, (_, index) => {
    const at = new Date(Number(until) - index * 3_600_000);
    return `${500 - index}\t${at.toISOString()}`;
  });
  return [
    dumpHead,
    'CREATE TABLE public.orders (id integer NOT NULL, at timestamp with time zone NOT NULL);\n',
    'ALTER TABLE public.orders OWNER TO shop;\n\n',
    `COPY public.orders (id, at) FROM stdin;\n${rows.join('\n')}\n\\.\n\n`,
    'ALTER TABLE ONLY public.orders ADD CONSTRAINT orders_pkey PRIMARY KEY (id);\n',
    ...(reader === undefined ? [] : [`GRANT SELECT ON TABLE public.orders TO ${reader};\n`]),
    dumpEnd,
  ].join('');
}

/** The dump of a table with one row, and a foreign key to the other table. */
export const dumpOfTable = (table: string, other: string): string => `${dumpHead}
CREATE TABLE public.${table} (id integer PRIMARY KEY);
ALTER TABLE public.${table} OWNER TO shop;
COPY public.${table} (id) FROM stdin;
1
\\.
ALTER TABLE ONLY public.${table}
    ADD CONSTRAINT other FOREIGN KEY (id) REFERENCES public.${other}(id);
${dumpEnd}`;
