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
INSERT INTO public.head VALUES (1, 25, 16, 9, 25, 1936580614299070035, '\x7b66a569d0c5e18d422720b75b215a0807744841c70025b20a79a0e6b04325ef', 3, 0, '{}', 0);
INSERT INTO public.lease VALUES (6601807778792791187, 900000000, '2055-07-13 12:57:59.575923+00', false);
INSERT INTO public.lease VALUES (7644528324354667660, 900000000, '2055-07-13 12:57:59.592359+00', false);
INSERT INTO public.log VALUES (2, 1, 2, 'c870bdef-d8f1-4afc-85e0-7680954cd3c4');
INSERT INTO public.log VALUES (3, 2, 3, 'cc1d6953-36e4-4a78-b26e-a40ae21624b1');
INSERT INTO public.log VALUES (4, 3, 4, 'c1e748c2-39ce-4407-a95a-b0b498def754');
INSERT INTO public.log VALUES (5, 4, 5, 'e5b7c893-d2b0-4de9-942b-106540543640');
INSERT INTO public.log VALUES (6, 5, 6, '2f3dba0d-a643-4dc1-9366-e4d43b7df3ee');
INSERT INTO public.log VALUES (7, 6, 7, 'f8198c44-65bb-4f5b-a3c4-aa9fc4e97c1c');
INSERT INTO public.log VALUES (8, 7, 8, '18392725-06b3-49ff-a488-afd91836c4cc');
INSERT INTO public.log VALUES (9, 8, 9, 'e76023ef-da70-4945-9aa5-a1916b1c8dfb');
INSERT INTO public.log VALUES (9, 9, 10, 'f0b6017a-9a9d-44df-b2d1-6be425fb9aa4');
INSERT INTO public.log VALUES (9, 10, 10, '20fb7335-fc33-49e0-bdb0-d6380e850af1');
INSERT INTO public.log VALUES (9, 11, 10, 'bdb4d4f2-4b63-4fbb-bfc6-c89ea0f56a68');
INSERT INTO public.log VALUES (10, 12, 10, '5d1bc441-52e7-4fc2-af44-220076ea5270');
INSERT INTO public.log VALUES (11, 13, 11, 'df2c79d3-088e-4619-95ae-bd7da2123d92');
INSERT INTO public.log VALUES (12, 14, 12, '5478759c-6b75-4e28-a98b-80889ef72eb7');
INSERT INTO public.log VALUES (13, 15, 13, '8b6153dd-49ab-43eb-9b6a-0a7d8c3be129');
INSERT INTO public.log VALUES (14, 16, 14, 'c20a080e-56ec-4e3f-b63c-7e16d3d0c1ea');
INSERT INTO public.log VALUES (15, 17, 15, '27beb40d-926b-48d6-9f5b-345f390dc4ae');
INSERT INTO public.log VALUES (16, 18, 16, 'dd78819e-492d-4fda-a7df-688cb209c629');
INSERT INTO public.log VALUES (16, 19, 17, '539754a3-4781-4dad-9854-f3852496b46e');
INSERT INTO public.log VALUES (16, 20, 17, '01077cc8-c814-41fa-89f3-9b18d4144166');
INSERT INTO public.log VALUES (16, 21, 17, 'b994c1ca-64cf-46f4-aaac-4dd135ca42f9');
INSERT INTO public.log VALUES (16, 22, 17, 'e5259f6e-a0d0-4900-b652-6b7d4036bace');
INSERT INTO public.log VALUES (16, 23, 17, '98f22beb-debc-4ab9-b66a-ad3c2308c826');
INSERT INTO public.log VALUES (16, 24, 17, 'b2e11fc6-a574-4bc6-8b16-594e7f57e288');
INSERT INTO public.log VALUES (16, 25, 17, '69c97ee5-8947-44ec-a6b7-aa0c288ea786');
INSERT INTO public.setting VALUES ('meta', '\x757365722f726f6f74', '\x0a04726f6f74123c243261243034247642666236724a6566726378775433472e316a72394f6d4233484a2e7262392f76536a5255616656656f54422e2e506632532f69751a04726f6f742200');
INSERT INTO public.setting VALUES ('meta', '\x726f6c652f6f7264657273', '\x0a066f7264657273121412082f6f72646572732f1a082f6f726465727330');
INSERT INTO public.setting VALUES ('meta', '\x757365722f726561646572', '\x0a06726561646572123c24326124303424393154325a6565696474334f382f4c77507955796265496233634949524d4669554f785a51347253314f315648524379454c37666d1a066f72646572732200');
INSERT INTO public.setting VALUES ('meta', '\x616363657373', '\x010000000000000007');
INSERT INTO public.sweep VALUES (1, 4984488746261739142, '2027-01-04 20:58:00.224637+00', '2027-01-04 20:57:59.025632+00', 9);
INSERT INTO shard0.event_log VALUES (2, 1, 2, 'c870bdef-d8f1-4afc-85e0-7680954cd3c4', '\x0000000000000002000000000000004101000000000000000000000000000000092f6f72646572732f31000000000000000200000000000000020000000000000000000000010000000000000000746561', '{"\\x2f6f72646572732f31"}', '{2}');
INSERT INTO shard0.event_log VALUES (12, 14, 12, '5478759c-6b75-4e28-a98b-80889ef72eb7', '\x000000000000000c000000000000004701000000000000000300000000000000092f6f72646572732f310000000000000002000000000000000c0000000000000000000000030000000000000000677265656e2d746561', '{}', '{}');
INSERT INTO shard0.event_log VALUES (13, 15, 13, '8b6153dd-49ab-43eb-9b6a-0a7d8c3be129', '\x000000000000000d000000000000001a02000000000000000400000000000000092f6f72646572732f32', '{"\\x2f6f72646572732f32"}', '{-13}');
INSERT INTO shard0.event_log VALUES (14, 16, 14, 'c20a080e-56ec-4e3f-b63c-7e16d3d0c1ea', '\x000000000000000e000000000000004801000000000000000000000000000000092f6f72646572732f32000000000000000e000000000000000e00000000000000000000000100000000000000006261636b2d616761696e', '{"\\x2f6f72646572732f32"}', '{14}');
INSERT INTO shard0.event_log VALUES (16, 18, 16, 'dd78819e-492d-4fda-a7df-688cb209c629', '\x0000000000000010000000000000001a02000000000000000f00000001000000092f6f72646572732f34', '{"\\x2f6f72646572732f34"}', '{-16}');
INSERT INTO shard0.live VALUES ('\x2f62696e617279', 8, 8, 1, 0, 0, '\x005c7827ff01');
INSERT INTO shard0.past VALUES ('\x2f636f6d7061637465642f68657265', 9, 15, 9, 1, 0, 0, '\x78');
INSERT INTO shard1.event_log VALUES (3, 2, 3, 'cc1d6953-36e4-4a78-b26e-a40ae21624b1', '\x0000000000000003000000000000004601000000000000000200000000000000092f6f72646572732f310000000000000002000000000000000300000000000000000000000200000000000000006d6f72652d746561', '{}', '{}');
INSERT INTO shard1.event_log VALUES (4, 3, 4, 'c1e748c2-39ce-4407-a95a-b0b498def754', '\x0000000000000004000000000000004401000000000000000000000000000000092f6f72646572732f32000000000000000400000000000000040000000000000000000000010000000000000000636f66666565', '{"\\x2f6f72646572732f32"}', '{4}');
INSERT INTO shard1.event_log VALUES (5, 4, 5, 'e5b7c893-d2b0-4de9-942b-106540543640', '\x00000000000000050000000000000041010000000000000000000000000000000b2f676f6e652f6561726c7900000000000000050000000000000005000000000000000000000001000000000000000078', '{"\\x2f676f6e652f6561726c79"}', '{5}');
INSERT INTO shard1.event_log VALUES (6, 5, 6, '2f3dba0d-a643-4dc1-9366-e4d43b7df3ee', '\x0000000000000006000000000000001c020000000000000005000000000000000b2f676f6e652f6561726c79', '{"\\x2f676f6e652f6561726c79"}', '{-6}');
INSERT INTO shard1.event_log VALUES (7, 6, 7, 'f8198c44-65bb-4f5b-a3c4-aa9fc4e97c1c', '\x00000000000000070000000000000042010000000000000000000000000000000a2f6d656ec3bc2fe88cb6000000000000000700000000000000070000000000000000000000010000000000000000e29895', '{"\\x2f6d656ec3bc2fe88cb6"}', '{7}');
INSERT INTO shard1.event_log VALUES (8, 7, 8, '18392725-06b3-49ff-a488-afd91836c4cc', '\x0000000000000008000000000000004201000000000000000000000000000000072f62696e617279000000000000000800000000000000080000000000000000000000010000000000000000005c7827ff01', '{"\\x2f62696e617279"}', '{8}');
INSERT INTO shard1.event_log VALUES (9, 8, 9, 'e76023ef-da70-4945-9aa5-a1916b1c8dfb', '\x00000000000000090000000000000045010000000000000000000000000000000f2f636f6d7061637465642f6865726500000000000000090000000000000009000000000000000000000001000000000000000078', '{"\\x2f636f6d7061637465642f68657265"}', '{9}');
INSERT INTO shard1.event_log VALUES (10, 12, 10, '5d1bc441-52e7-4fc2-af44-220076ea5270', '\x000000000000000a0000000000000046010000000000000000000000000000000b2f73657373696f6e732f61000000000000000a000000000000000a0000000000000000000000015b9e55326a5adc936c6561736564', '{"\\x2f73657373696f6e732f61"}', '{10}');
INSERT INTO shard1.event_log VALUES (11, 13, 11, 'df2c79d3-088e-4619-95ae-bd7da2123d92', '\x000000000000000b0000000000000046010000000000000000000000000000000b2f73657373696f6e732f62000000000000000b000000000000000b0000000000000000000000015b9e55326a5adc936c6561736564', '{"\\x2f73657373696f6e732f62"}', '{11}');
INSERT INTO shard1.event_log VALUES (15, 17, 15, '27beb40d-926b-48d6-9f5b-345f390dc4ae', '\x000000000000000f000000000000004601000000000000000000000000000000092f6f72646572732f33000000000000000f000000000000000f0000000000000000000000010000000000000000746f676574686572000000000000000f000000010000004601000000000000000000000000000000092f6f72646572732f34000000000000000f000000000000000f0000000100000000000000010000000000000000746f676574686572000000000000000f0000000200000020020000000000000009000000000000000f2f636f6d7061637465642f68657265', '{"\\x2f6f72646572732f33","\\x2f6f72646572732f34","\\x2f636f6d7061637465642f68657265"}', '{15,15,-15}');
INSERT INTO shard1.live VALUES ('\x2f6d656ec3bc2fe88cb6', 7, 7, 1, 0, 0, '\xe29895');
INSERT INTO shard1.live VALUES ('\x2f73657373696f6e732f61', 10, 10, 1, 6601807778792791187, 0, '\x6c6561736564');
INSERT INTO shard1.live VALUES ('\x2f73657373696f6e732f62', 11, 11, 1, 6601807778792791187, 0, '\x6c6561736564');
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
