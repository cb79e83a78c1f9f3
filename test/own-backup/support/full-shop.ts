// A shop with all that a database and a folder of pictures have, and what can be missing from its backup without an error of any tool.
import { dumpEnd, dumpHead } from './dump.ts';

/** What is wrong with a dump; nothing by default. */
export interface Damage {
  readonly orders?: number;
  /** Rows of the table order_items. Default: three for each order. */
  readonly items?: number;
  /** Parts that are missing: the beginning of their line in `PARTS`. */
  readonly without?: readonly (keyof typeof PARTS)[];
  /** Whether the dump lacks the `setval` of the orders' numbers. */
  readonly lacksSetval?: boolean;
}

/** Statements after the rows, as pg_dump writes them. */
const PARTS = {
  unique: 'ALTER TABLE ONLY public.customers ADD CONSTRAINT customers_email_key UNIQUE (email);',
  'foreign key':
    'ALTER TABLE ONLY public.order_items ADD CONSTRAINT order_items_order_id_fkey FOREIGN KEY (order_id) REFERENCES public.orders(id);',
  view: 'CREATE VIEW public.monthly AS SELECT count(*) AS orders FROM public.orders;',
  trigger: 'CREATE TRIGGER audit BEFORE UPDATE ON public.orders FOR EACH ROW EXECUTE FUNCTION public.note();',
  grant: 'GRANT SELECT ON TABLE public.orders TO reporting;',
} as const;

/** `init` proposes that the newest order is no older than some days. */
const ORDERED_AT = `${new Date().toISOString().slice(0, 10)} 00:00:00+00`;

export const ROLES = 'CREATE ROLE reporting;\n';

export function dumpOfFullShop({
  orders = 2000,
  items = 3 * orders,
  without = [],
  lacksSetval = false,
}: Damage = {}): string {
  const rows = (count: number, row: (id: number) => readonly unknown[]): string =>
    Array.from({ length: count }, (_, index) => `${row(index + 1).join('\t')}\n`).join('');
  return [
    dumpHead,
    `CREATE FUNCTION public.note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE TABLE public.customers (id integer NOT NULL, email text NOT NULL);
CREATE TABLE public.orders (id integer NOT NULL, customer_id integer NOT NULL, at timestamp with time zone NOT NULL);
CREATE TABLE public.order_items (id integer NOT NULL, order_id integer NOT NULL, amount integer NOT NULL);
CREATE SEQUENCE public.orders_id_seq AS integer OWNED BY public.orders.id;
ALTER TABLE ONLY public.orders ALTER COLUMN id SET DEFAULT nextval('public.orders_id_seq'::regclass);
`,
    `COPY public.customers (id, email) FROM stdin;\n${rows(300, (id) => [id, `customer-${id}@shop.example`])}\\.\n`,
    `COPY public.orders (id, customer_id, at) FROM stdin;\n${rows(orders, (id) => [id, 1 + (id % 300), ORDERED_AT])}\\.\n`,
    `COPY public.order_items (id, order_id, amount) FROM stdin;\n${rows(items, (id) => [id, 1 + (id % orders), 1])}\\.\n`,
    lacksSetval ? '' : `SELECT pg_catalog.setval('public.orders_id_seq', ${orders}, true);\n`,
    `ALTER TABLE ONLY public.customers ADD CONSTRAINT customers_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.orders ADD CONSTRAINT orders_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.order_items ADD CONSTRAINT order_items_pkey PRIMARY KEY (id);
`,
    ...Object.entries(PARTS).map(([name, sql]) =>
      without.includes(name as keyof typeof PARTS) ? '' : `${sql}\n`,
    ),
    dumpEnd,
  ].join('');
}
