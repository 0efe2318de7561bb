SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE SCHEMA shard0;
CREATE SCHEMA shard1;
CREATE EXTENSION IF NOT EXISTS postgres_fdw WITH SCHEMA public;
COMMENT ON EXTENSION postgres_fdw IS 'foreign-data wrapper for remote PostgreSQL servers';
CREATE SERVER shard0 FOREIGN DATA WRAPPER postgres_fdw OPTIONS (
    batch_size '100',
    dbname '<dbname>',
    host '127.0.0.1',
    port '<port>'
);
CREATE USER MAPPING FOR public SERVER shard0 OPTIONS (
    "user" 'test'
);
CREATE SERVER shard1 FOREIGN DATA WRAPPER postgres_fdw OPTIONS (
    batch_size '100',
    dbname '<dbname>',
    host '127.0.0.1',
    port '<port>'
);
CREATE USER MAPPING FOR public SERVER shard1 OPTIONS (
    "user" 'test'
);
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.block (
    start bytea NOT NULL,
    keys bigint NOT NULL
);
CREATE TABLE public.event_log (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL,
    events bytea NOT NULL,
    moved bytea[] NOT NULL,
    moved_at bigint[] NOT NULL
)
PARTITION BY HASH (last);
CREATE FOREIGN TABLE public.event_log_0 (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL,
    events bytea NOT NULL,
    moved bytea[] NOT NULL,
    moved_at bigint[] NOT NULL
)
SERVER shard0
OPTIONS (
    schema_name 'shard0',
    table_name 'event_log'
);
CREATE FOREIGN TABLE public.event_log_1 (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL,
    events bytea NOT NULL,
    moved bytea[] NOT NULL,
    moved_at bigint[] NOT NULL
)
SERVER shard1
OPTIONS (
    schema_name 'shard1',
    table_name 'event_log'
);
CREATE TABLE public.head (
    one integer NOT NULL,
    turn bigint NOT NULL,
    revision bigint NOT NULL,
    compacted bigint NOT NULL,
    settings bigint NOT NULL,
    cluster bigint NOT NULL,
    secret bytea NOT NULL,
    format integer NOT NULL,
    counted bigint DEFAULT 0 NOT NULL,
    written_keys bytea[],
    written_rows bigint DEFAULT 0 NOT NULL
);
CREATE TABLE public.lease (
    id bigint NOT NULL,
    ttl bigint NOT NULL,
    expires timestamp with time zone NOT NULL,
    ending boolean NOT NULL
);
CREATE TABLE public.live (
    key bytea NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
PARTITION BY HASH (key);
CREATE FOREIGN TABLE public.live_0 (
    key bytea NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
SERVER shard0
OPTIONS (
    schema_name 'shard0',
    table_name 'live'
);
CREATE FOREIGN TABLE public.live_1 (
    key bytea NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
SERVER shard1
OPTIONS (
    schema_name 'shard1',
    table_name 'live'
);
CREATE TABLE public.log (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL
);
CREATE TABLE public.node (
    id bigint NOT NULL,
    name text NOT NULL,
    client_urls text NOT NULL,
    seen timestamp with time zone NOT NULL
);
CREATE TABLE public.past (
    key bytea NOT NULL,
    modified bigint NOT NULL,
    until bigint NOT NULL,
    created bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
PARTITION BY HASH (key);
CREATE FOREIGN TABLE public.past_0 (
    key bytea NOT NULL,
    modified bigint NOT NULL,
    until bigint NOT NULL,
    created bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
SERVER shard0
OPTIONS (
    schema_name 'shard0',
    table_name 'past'
);
CREATE FOREIGN TABLE public.past_1 (
    key bytea NOT NULL,
    modified bigint NOT NULL,
    until bigint NOT NULL,
    created bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
)
SERVER shard1
OPTIONS (
    schema_name 'shard1',
    table_name 'past'
);
CREATE TABLE public.setting (
    kind text NOT NULL,
    key bytea NOT NULL,
    value bytea NOT NULL
);
CREATE TABLE public.sweep (
    one integer NOT NULL,
    node bigint NOT NULL,
    at timestamp with time zone NOT NULL,
    since timestamp with time zone NOT NULL,
    cleaned bigint NOT NULL
);
CREATE TABLE shard0.event_log (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL,
    events bytea NOT NULL,
    moved bytea[] NOT NULL,
    moved_at bigint[] NOT NULL
);
CREATE TABLE shard0.live (
    key bytea NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
);
CREATE TABLE shard0.past (
    key bytea NOT NULL,
    modified bigint NOT NULL,
    until bigint NOT NULL,
    created bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
);
CREATE TABLE shard1.event_log (
    last bigint NOT NULL,
    turn bigint NOT NULL,
    first bigint NOT NULL,
    batch uuid NOT NULL,
    events bytea NOT NULL,
    moved bytea[] NOT NULL,
    moved_at bigint[] NOT NULL
);
CREATE TABLE shard1.live (
    key bytea NOT NULL,
    created bigint NOT NULL,
    modified bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
);
CREATE TABLE shard1.past (
    key bytea NOT NULL,
    modified bigint NOT NULL,
    until bigint NOT NULL,
    created bigint NOT NULL,
    version bigint NOT NULL,
    lease bigint NOT NULL,
    sub integer NOT NULL,
    value bytea NOT NULL
);
ALTER TABLE ONLY public.event_log ATTACH PARTITION public.event_log_0 FOR VALUES WITH (modulus 2, remainder 0);
ALTER TABLE ONLY public.event_log ATTACH PARTITION public.event_log_1 FOR VALUES WITH (modulus 2, remainder 1);
ALTER TABLE ONLY public.live ATTACH PARTITION public.live_0 FOR VALUES WITH (modulus 2, remainder 0);
ALTER TABLE ONLY public.live ATTACH PARTITION public.live_1 FOR VALUES WITH (modulus 2, remainder 1);
ALTER TABLE ONLY public.past ATTACH PARTITION public.past_0 FOR VALUES WITH (modulus 2, remainder 0);
ALTER TABLE ONLY public.past ATTACH PARTITION public.past_1 FOR VALUES WITH (modulus 2, remainder 1);
INSERT INTO public.block VALUES ('\x', 7);
INSERT INTO public.head VALUES (1, 25, 16, 9, 25, -5548404098821484991, '\x9295fbe3b7f763ac774ab89206e7ac001030d16846b20a3d9d3326c38ef05bae', 3, 0, '{}', 0);
INSERT INTO public.lease VALUES (7326749429146619502, 900000000, '2055-07-09 13:39:29.128355+00', false);
INSERT INTO public.lease VALUES (5781177400209148324, 900000000, '2055-07-09 13:39:29.623966+00', false);
INSERT INTO public.log VALUES (2, 1, 2, 'ce5807a3-8f36-45b9-ac3d-9a88afa4f46d');
INSERT INTO public.log VALUES (3, 2, 3, '9db754fe-a3de-4ae9-a793-218b797b8bcf');
INSERT INTO public.log VALUES (4, 3, 4, '541799f8-952a-4ab0-880d-6208e50f6250');
INSERT INTO public.log VALUES (5, 4, 5, '1fb62489-ebcc-4421-b4b1-ec94ded6ced0');
INSERT INTO public.log VALUES (6, 5, 6, '774b9a41-1389-4dfe-800d-dbcfa785e284');
INSERT INTO public.log VALUES (7, 6, 7, 'fdc6a3de-092b-4251-972a-d14c4c836115');
INSERT INTO public.log VALUES (8, 7, 8, 'aaab9499-27bf-4fe4-b413-2a7dbaf0e66c');
INSERT INTO public.log VALUES (9, 8, 9, 'd9b19b12-b443-4db8-913e-38645742d9db');
INSERT INTO public.log VALUES (9, 9, 10, 'd7994b78-5faa-4c6e-abad-dd2b361257f3');
INSERT INTO public.log VALUES (9, 10, 10, 'ebe4d940-fe6e-42ee-a9af-c2beec8df2fb');
INSERT INTO public.log VALUES (9, 11, 10, 'f3e8cbb7-64ff-475f-a588-2bb3b7c8d17b');
INSERT INTO public.log VALUES (10, 12, 10, '9f29c21e-0a26-47b2-8b15-17b0b8b4e22e');
INSERT INTO public.log VALUES (11, 13, 11, 'e3f23774-0efa-456f-8c1f-cd2de643db2d');
INSERT INTO public.log VALUES (12, 14, 12, 'a1f0abd2-17e9-4e60-be30-dde7c6343b04');
INSERT INTO public.log VALUES (13, 15, 13, '1abd125a-55ea-4082-a9cb-52e93e382435');
INSERT INTO public.log VALUES (14, 16, 14, 'd8c66684-f361-40e0-8430-0630a05677ba');
INSERT INTO public.log VALUES (15, 17, 15, 'f1736356-f841-4b67-9042-81d0593da167');
INSERT INTO public.log VALUES (16, 18, 16, 'aa0862e0-6d55-492f-b036-000dc47d2bdc');
INSERT INTO public.log VALUES (16, 19, 17, '4e577986-332c-4421-b006-9dabcf100bb8');
INSERT INTO public.log VALUES (16, 20, 17, '7cba25e9-7b7f-46d1-b534-1c22b1a5e1c0');
INSERT INTO public.log VALUES (16, 21, 17, '107ee2fa-1c6e-4496-becc-a8bf36694f78');
INSERT INTO public.log VALUES (16, 22, 17, '9617a6f9-451b-47d7-981d-f05d8db8871f');
INSERT INTO public.log VALUES (16, 23, 17, 'c6460a14-cc58-42aa-a2b2-a6486e0da0fb');
INSERT INTO public.log VALUES (16, 24, 17, '05178dda-002f-4823-9fba-488de44a70b4');
INSERT INTO public.log VALUES (16, 25, 17, '215696eb-7866-4006-a53c-450468ca942f');
INSERT INTO public.setting VALUES ('meta', '\x757365722f726f6f74', '\x0a04726f6f74123c243261243034244459697143467436763561583076684e6f6c33724f4f34374b662e4544414f4955644562753466795a4f346f67746b7659695447791a04726f6f742200');
INSERT INTO public.setting VALUES ('meta', '\x726f6c652f6f7264657273', '\x0a066f7264657273121412082f6f72646572732f1a082f6f726465727330');
INSERT INTO public.setting VALUES ('meta', '\x757365722f726561646572', '\x0a06726561646572123c243261243034247343707632592e43427151346c6748325334483475652f4c5648322e65596d48446f6c4853566b386338452f41546a36674a2f35791a066f72646572732200');
INSERT INTO public.setting VALUES ('meta', '\x616363657373', '\x010000000000000007');
INSERT INTO public.sweep VALUES (1, 8476548874735705769, '2026-12-31 21:39:56.824349+00', '2026-12-31 21:39:22.920857+00', 9);
INSERT INTO shard0.event_log VALUES (2, 1, 2, 'ce5807a3-8f36-45b9-ac3d-9a88afa4f46d', '\x0000000000000002000000000000004101000000000000000000000000000000092f6f72646572732f31000000000000000200000000000000020000000000000000000000010000000000000000746561', '{"\\x2f6f72646572732f31"}', '{2}');
INSERT INTO shard0.event_log VALUES (12, 14, 12, 'a1f0abd2-17e9-4e60-be30-dde7c6343b04', '\x000000000000000c000000000000004701000000000000000300000000000000092f6f72646572732f310000000000000002000000000000000c0000000000000000000000030000000000000000677265656e2d746561', '{}', '{}');
INSERT INTO shard0.event_log VALUES (13, 15, 13, '1abd125a-55ea-4082-a9cb-52e93e382435', '\x000000000000000d000000000000001a02000000000000000400000000000000092f6f72646572732f32', '{"\\x2f6f72646572732f32"}', '{-13}');
INSERT INTO shard0.event_log VALUES (14, 16, 14, 'd8c66684-f361-40e0-8430-0630a05677ba', '\x000000000000000e000000000000004801000000000000000000000000000000092f6f72646572732f32000000000000000e000000000000000e00000000000000000000000100000000000000006261636b2d616761696e', '{"\\x2f6f72646572732f32"}', '{14}');
INSERT INTO shard0.event_log VALUES (16, 18, 16, 'aa0862e0-6d55-492f-b036-000dc47d2bdc', '\x0000000000000010000000000000001a02000000000000000f00000001000000092f6f72646572732f34', '{"\\x2f6f72646572732f34"}', '{-16}');
INSERT INTO shard0.live VALUES ('\x2f62696e617279', 8, 8, 1, 0, 0, '\x005c7827ff01');
INSERT INTO shard0.past VALUES ('\x2f636f6d7061637465642f68657265', 9, 15, 9, 1, 0, 0, '\x78');
INSERT INTO shard1.event_log VALUES (3, 2, 3, '9db754fe-a3de-4ae9-a793-218b797b8bcf', '\x0000000000000003000000000000004601000000000000000200000000000000092f6f72646572732f310000000000000002000000000000000300000000000000000000000200000000000000006d6f72652d746561', '{}', '{}');
INSERT INTO shard1.event_log VALUES (4, 3, 4, '541799f8-952a-4ab0-880d-6208e50f6250', '\x0000000000000004000000000000004401000000000000000000000000000000092f6f72646572732f32000000000000000400000000000000040000000000000000000000010000000000000000636f66666565', '{"\\x2f6f72646572732f32"}', '{4}');
INSERT INTO shard1.event_log VALUES (5, 4, 5, '1fb62489-ebcc-4421-b4b1-ec94ded6ced0', '\x00000000000000050000000000000041010000000000000000000000000000000b2f676f6e652f6561726c7900000000000000050000000000000005000000000000000000000001000000000000000078', '{"\\x2f676f6e652f6561726c79"}', '{5}');
INSERT INTO shard1.event_log VALUES (6, 5, 6, '774b9a41-1389-4dfe-800d-dbcfa785e284', '\x0000000000000006000000000000001c020000000000000005000000000000000b2f676f6e652f6561726c79', '{"\\x2f676f6e652f6561726c79"}', '{-6}');
INSERT INTO shard1.event_log VALUES (7, 6, 7, 'fdc6a3de-092b-4251-972a-d14c4c836115', '\x00000000000000070000000000000042010000000000000000000000000000000a2f6d656ec3bc2fe88cb6000000000000000700000000000000070000000000000000000000010000000000000000e29895', '{"\\x2f6d656ec3bc2fe88cb6"}', '{7}');
INSERT INTO shard1.event_log VALUES (8, 7, 8, 'aaab9499-27bf-4fe4-b413-2a7dbaf0e66c', '\x0000000000000008000000000000004201000000000000000000000000000000072f62696e617279000000000000000800000000000000080000000000000000000000010000000000000000005c7827ff01', '{"\\x2f62696e617279"}', '{8}');
INSERT INTO shard1.event_log VALUES (9, 8, 9, 'd9b19b12-b443-4db8-913e-38645742d9db', '\x00000000000000090000000000000045010000000000000000000000000000000f2f636f6d7061637465642f6865726500000000000000090000000000000009000000000000000000000001000000000000000078', '{"\\x2f636f6d7061637465642f68657265"}', '{9}');
INSERT INTO shard1.event_log VALUES (10, 12, 10, '9f29c21e-0a26-47b2-8b15-17b0b8b4e22e', '\x000000000000000a0000000000000046010000000000000000000000000000000b2f73657373696f6e732f61000000000000000a000000000000000a00000000000000000000000165add7c97a948e6e6c6561736564', '{"\\x2f73657373696f6e732f61"}', '{10}');
INSERT INTO shard1.event_log VALUES (11, 13, 11, 'e3f23774-0efa-456f-8c1f-cd2de643db2d', '\x000000000000000b0000000000000046010000000000000000000000000000000b2f73657373696f6e732f62000000000000000b000000000000000b00000000000000000000000165add7c97a948e6e6c6561736564', '{"\\x2f73657373696f6e732f62"}', '{11}');
INSERT INTO shard1.event_log VALUES (15, 17, 15, 'f1736356-f841-4b67-9042-81d0593da167', '\x000000000000000f000000000000004601000000000000000000000000000000092f6f72646572732f33000000000000000f000000000000000f0000000000000000000000010000000000000000746f676574686572000000000000000f000000010000004601000000000000000000000000000000092f6f72646572732f34000000000000000f000000000000000f0000000100000000000000010000000000000000746f676574686572000000000000000f0000000200000020020000000000000009000000000000000f2f636f6d7061637465642f68657265', '{"\\x2f6f72646572732f33","\\x2f6f72646572732f34","\\x2f636f6d7061637465642f68657265"}', '{15,15,-15}');
INSERT INTO shard1.live VALUES ('\x2f6d656ec3bc2fe88cb6', 7, 7, 1, 0, 0, '\xe29895');
INSERT INTO shard1.live VALUES ('\x2f73657373696f6e732f61', 10, 10, 1, 7326749429146619502, 0, '\x6c6561736564');
INSERT INTO shard1.live VALUES ('\x2f73657373696f6e732f62', 11, 11, 1, 7326749429146619502, 0, '\x6c6561736564');
INSERT INTO shard1.live VALUES ('\x2f6f72646572732f31', 2, 12, 3, 0, 0, '\x677265656e2d746561');
INSERT INTO shard1.live VALUES ('\x2f6f72646572732f32', 14, 14, 1, 0, 0, '\x6261636b2d616761696e');
INSERT INTO shard1.live VALUES ('\x2f6f72646572732f33', 15, 15, 1, 0, 0, '\x746f676574686572');
INSERT INTO shard1.past VALUES ('\x2f6f72646572732f31', 3, 12, 2, 2, 0, 0, '\x6d6f72652d746561');
INSERT INTO shard1.past VALUES ('\x2f6f72646572732f32', 4, 13, 4, 1, 0, 0, '\x636f66666565');
INSERT INTO shard1.past VALUES ('\x2f6f72646572732f34', 15, 16, 15, 1, 0, 1, '\x746f676574686572');
ALTER TABLE ONLY public.block
    ADD CONSTRAINT block_pkey PRIMARY KEY (start);
ALTER TABLE ONLY public.head
    ADD CONSTRAINT head_pkey PRIMARY KEY (one);
ALTER TABLE ONLY public.lease
    ADD CONSTRAINT lease_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.log
    ADD CONSTRAINT log_pkey PRIMARY KEY (last, turn);
ALTER TABLE ONLY public.node
    ADD CONSTRAINT node_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.setting
    ADD CONSTRAINT setting_pkey PRIMARY KEY (kind, key);
ALTER TABLE ONLY public.sweep
    ADD CONSTRAINT sweep_pkey PRIMARY KEY (one);
ALTER TABLE ONLY shard0.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY (last, turn);
ALTER TABLE ONLY shard0.live
    ADD CONSTRAINT live_pkey PRIMARY KEY (key);
ALTER TABLE ONLY shard0.past
    ADD CONSTRAINT past_pkey PRIMARY KEY (key, modified);
ALTER TABLE ONLY shard1.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY (last, turn);
ALTER TABLE ONLY shard1.live
    ADD CONSTRAINT live_pkey PRIMARY KEY (key);
ALTER TABLE ONLY shard1.past
    ADD CONSTRAINT past_pkey PRIMARY KEY (key, modified);
CREATE INDEX live_lease ON ONLY public.live USING btree (lease) WHERE (lease <> 0);
CREATE INDEX past_until ON ONLY public.past USING btree (until);
CREATE INDEX live_lease_idx ON shard0.live USING btree (lease) WHERE (lease <> 0);
CREATE INDEX live_lease_idx ON shard1.live USING btree (lease) WHERE (lease <> 0);
