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
INSERT INTO public.head VALUES (1, 25, 16, 9, 25, 1605472856078074916, '\x535f785f0d78af3128d06f73974ce27d9aa2cf75cacae426dd37e1e220a8703b', 3, 0, '{}', 0);
INSERT INTO public.lease VALUES (8177956637082678897, 900000000, '2055-07-18 17:36:32.258319+00', false);
INSERT INTO public.lease VALUES (2975028524186786017, 900000000, '2055-07-18 17:36:32.392489+00', false);
INSERT INTO public.log VALUES (2, 1, 2, '9a98c8d1-14cd-4981-b211-0bdf2fd9b438');
INSERT INTO public.log VALUES (3, 2, 3, 'bc175bb1-b987-4193-ac8e-be29d9f00a78');
INSERT INTO public.log VALUES (4, 3, 4, '54b88c38-5410-40c4-9097-eca9e7ba07dd');
INSERT INTO public.log VALUES (5, 4, 5, 'e68c473b-c4a2-45ef-ad6d-285db5382894');
INSERT INTO public.log VALUES (6, 5, 6, 'c164a5dc-578a-4e7a-aecc-d6ab9c5a41d4');
INSERT INTO public.log VALUES (7, 6, 7, 'ac3cee74-a78e-48eb-937d-25914ddd1523');
INSERT INTO public.log VALUES (8, 7, 8, '3615ff28-cd14-4f22-9ed9-2bd55998ac71');
INSERT INTO public.log VALUES (9, 8, 9, 'ad2acbe7-5cb2-4772-92c2-3434a494d5c1');
INSERT INTO public.log VALUES (9, 9, 10, 'fb38aa19-1759-4054-b14c-8e0ee5f4e8e4');
INSERT INTO public.log VALUES (9, 10, 10, '9eed504e-0439-4310-b20a-6cabbd941839');
INSERT INTO public.log VALUES (9, 11, 10, 'b5b28c1c-4366-49dc-a3de-9f00850e2def');
INSERT INTO public.log VALUES (10, 12, 10, 'e48d7d8b-38ae-4a10-a216-61beedc2d547');
INSERT INTO public.log VALUES (11, 13, 11, '89b3c5ff-97db-4418-bd76-ebb912175b7a');
INSERT INTO public.log VALUES (12, 14, 12, '21cd4ab3-aded-498d-89c8-9498df16e9f1');
INSERT INTO public.log VALUES (13, 15, 13, '865835bf-ae80-4d37-81c6-8bbae44f28a6');
INSERT INTO public.log VALUES (14, 16, 14, '28ecbcd2-9401-4cec-ac9e-375643559f75');
INSERT INTO public.log VALUES (15, 17, 15, '55d697a2-22ad-40dc-a279-6e823ca996ac');
INSERT INTO public.log VALUES (16, 18, 16, 'a58b1477-380b-4a39-8abe-3661e160c20e');
INSERT INTO public.log VALUES (16, 19, 17, '800d602b-6e3f-4b0d-b07f-a1ddad0cd68a');
INSERT INTO public.log VALUES (16, 20, 17, '42c532f9-541c-435b-a002-8c2ff142328d');
INSERT INTO public.log VALUES (16, 21, 17, '6d5e0e0f-bb74-42ba-98b3-5e6cb7cacd95');
INSERT INTO public.log VALUES (16, 22, 17, 'e8d4d3be-681a-44c5-a6a1-7e197f2dd5d1');
INSERT INTO public.log VALUES (16, 23, 17, 'd9437545-13c3-41df-9c73-07560ffd4b18');
INSERT INTO public.log VALUES (16, 24, 17, '98419dd2-770a-4f55-b9d5-d94f365e452d');
INSERT INTO public.log VALUES (16, 25, 17, '4a1f5081-151b-41f7-adc0-01f73f947ccc');
INSERT INTO public.setting VALUES ('meta', '\x757365722f726f6f74', '\x0a04726f6f74123c243261243034247074397341315937584667426c68372e5a394a39357557336d5256646d356f5849525463315248356e36314c425a4e4b3977476a431a04726f6f742200');
INSERT INTO public.setting VALUES ('meta', '\x726f6c652f6f7264657273', '\x0a066f7264657273121412082f6f72646572732f1a082f6f726465727330');
INSERT INTO public.setting VALUES ('meta', '\x757365722f726561646572', '\x0a06726561646572123c24326124303424512f626432466832714867477149576d6b6334302f65714b417570734e335132466745594f713049636a784d386938494436496f611a066f72646572732200');
INSERT INTO public.setting VALUES ('meta', '\x616363657373', '\x010000000000000007');
INSERT INTO public.sweep VALUES (1, -2223999162045452965, '2027-01-10 01:36:36.121704+00', '2027-01-10 01:36:29.063733+00', 9);
INSERT INTO shard0.event_log VALUES (2, 1, 2, '9a98c8d1-14cd-4981-b211-0bdf2fd9b438', '\x0000000000000002000000000000004101000000000000000000000000000000092f6f72646572732f31000000000000000200000000000000020000000000000000000000010000000000000000746561', '{"\\x2f6f72646572732f31"}', '{2}');
INSERT INTO shard0.event_log VALUES (12, 14, 12, '21cd4ab3-aded-498d-89c8-9498df16e9f1', '\x000000000000000c000000000000004701000000000000000300000000000000092f6f72646572732f310000000000000002000000000000000c0000000000000000000000030000000000000000677265656e2d746561', '{}', '{}');
INSERT INTO shard0.event_log VALUES (13, 15, 13, '865835bf-ae80-4d37-81c6-8bbae44f28a6', '\x000000000000000d000000000000001a02000000000000000400000000000000092f6f72646572732f32', '{"\\x2f6f72646572732f32"}', '{-13}');
INSERT INTO shard0.event_log VALUES (14, 16, 14, '28ecbcd2-9401-4cec-ac9e-375643559f75', '\x000000000000000e000000000000004801000000000000000000000000000000092f6f72646572732f32000000000000000e000000000000000e00000000000000000000000100000000000000006261636b2d616761696e', '{"\\x2f6f72646572732f32"}', '{14}');
INSERT INTO shard0.event_log VALUES (16, 18, 16, 'a58b1477-380b-4a39-8abe-3661e160c20e', '\x0000000000000010000000000000001a02000000000000000f00000001000000092f6f72646572732f34', '{"\\x2f6f72646572732f34"}', '{-16}');
INSERT INTO shard0.live VALUES ('\x2f62696e617279', 8, 8, 1, 0, 0, '\x005c7827ff01');
INSERT INTO shard0.past VALUES ('\x2f636f6d7061637465642f68657265', 9, 15, 9, 1, 0, 0, '\x78');
INSERT INTO shard1.event_log VALUES (3, 2, 3, 'bc175bb1-b987-4193-ac8e-be29d9f00a78', '\x0000000000000003000000000000004601000000000000000200000000000000092f6f72646572732f310000000000000002000000000000000300000000000000000000000200000000000000006d6f72652d746561', '{}', '{}');
INSERT INTO shard1.event_log VALUES (4, 3, 4, '54b88c38-5410-40c4-9097-eca9e7ba07dd', '\x0000000000000004000000000000004401000000000000000000000000000000092f6f72646572732f32000000000000000400000000000000040000000000000000000000010000000000000000636f66666565', '{"\\x2f6f72646572732f32"}', '{4}');
INSERT INTO shard1.event_log VALUES (5, 4, 5, 'e68c473b-c4a2-45ef-ad6d-285db5382894', '\x00000000000000050000000000000041010000000000000000000000000000000b2f676f6e652f6561726c7900000000000000050000000000000005000000000000000000000001000000000000000078', '{"\\x2f676f6e652f6561726c79"}', '{5}');
INSERT INTO shard1.event_log VALUES (6, 5, 6, 'c164a5dc-578a-4e7a-aecc-d6ab9c5a41d4', '\x0000000000000006000000000000001c020000000000000005000000000000000b2f676f6e652f6561726c79', '{"\\x2f676f6e652f6561726c79"}', '{-6}');
INSERT INTO shard1.event_log VALUES (7, 6, 7, 'ac3cee74-a78e-48eb-937d-25914ddd1523', '\x00000000000000070000000000000042010000000000000000000000000000000a2f6d656ec3bc2fe88cb6000000000000000700000000000000070000000000000000000000010000000000000000e29895', '{"\\x2f6d656ec3bc2fe88cb6"}', '{7}');
INSERT INTO shard1.event_log VALUES (8, 7, 8, '3615ff28-cd14-4f22-9ed9-2bd55998ac71', '\x0000000000000008000000000000004201000000000000000000000000000000072f62696e617279000000000000000800000000000000080000000000000000000000010000000000000000005c7827ff01', '{"\\x2f62696e617279"}', '{8}');
INSERT INTO shard1.event_log VALUES (9, 8, 9, 'ad2acbe7-5cb2-4772-92c2-3434a494d5c1', '\x00000000000000090000000000000045010000000000000000000000000000000f2f636f6d7061637465642f6865726500000000000000090000000000000009000000000000000000000001000000000000000078', '{"\\x2f636f6d7061637465642f68657265"}', '{9}');
INSERT INTO shard1.event_log VALUES (10, 12, 10, 'e48d7d8b-38ae-4a10-a216-61beedc2d547', '\x000000000000000a0000000000000046010000000000000000000000000000000b2f73657373696f6e732f61000000000000000a000000000000000a000000000000000000000001717df03b95dc76716c6561736564', '{"\\x2f73657373696f6e732f61"}', '{10}');
INSERT INTO shard1.event_log VALUES (11, 13, 11, '89b3c5ff-97db-4418-bd76-ebb912175b7a', '\x000000000000000b0000000000000046010000000000000000000000000000000b2f73657373696f6e732f62000000000000000b000000000000000b000000000000000000000001717df03b95dc76716c6561736564', '{"\\x2f73657373696f6e732f62"}', '{11}');
INSERT INTO shard1.event_log VALUES (15, 17, 15, '55d697a2-22ad-40dc-a279-6e823ca996ac', '\x000000000000000f000000000000004601000000000000000000000000000000092f6f72646572732f33000000000000000f000000000000000f0000000000000000000000010000000000000000746f676574686572000000000000000f000000010000004601000000000000000000000000000000092f6f72646572732f34000000000000000f000000000000000f0000000100000000000000010000000000000000746f676574686572000000000000000f0000000200000020020000000000000009000000000000000f2f636f6d7061637465642f68657265', '{"\\x2f6f72646572732f33","\\x2f6f72646572732f34","\\x2f636f6d7061637465642f68657265"}', '{15,15,-15}');
INSERT INTO shard1.live VALUES ('\x2f6d656ec3bc2fe88cb6', 7, 7, 1, 0, 0, '\xe29895');
INSERT INTO shard1.live VALUES ('\x2f73657373696f6e732f61', 10, 10, 1, 8177956637082678897, 0, '\x6c6561736564');
INSERT INTO shard1.live VALUES ('\x2f73657373696f6e732f62', 11, 11, 1, 8177956637082678897, 0, '\x6c6561736564');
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
