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
INSERT INTO public.head VALUES (1, 25, 16, 9, 25, 8148773371683032607, '\x39e7954160895c9a0bf5a3748a7eca09de9eb82a4d9fdfdb5d4e9c2c7135e565', 3, 0, '{}', 0);
INSERT INTO public.lease VALUES (7586703002089969010, 900000000, '2055-07-05 03:15:23.697184+00', false);
INSERT INTO public.lease VALUES (811479255389897035, 900000000, '2055-07-05 03:15:23.75652+00', false);
INSERT INTO public.log VALUES (2, 1, 2, '43339c1e-c1a3-47ed-bf36-c08398fff3ff');
INSERT INTO public.log VALUES (3, 2, 3, '07f81aa7-b6e2-4382-9e6c-22cdf47f72e2');
INSERT INTO public.log VALUES (4, 3, 4, '4cf4d716-86db-4df6-b57e-d15c43c1d723');
INSERT INTO public.log VALUES (5, 4, 5, '8189b1a4-d547-422c-9852-365140e0596b');
INSERT INTO public.log VALUES (6, 5, 6, '22ce8a35-b703-41b3-9a11-934d43429d35');
INSERT INTO public.log VALUES (7, 6, 7, '468c6609-8f80-4ddf-9abb-4f515479516a');
INSERT INTO public.log VALUES (8, 7, 8, '7e191288-9142-44ba-819e-938aaeb1608a');
INSERT INTO public.log VALUES (9, 8, 9, '9c362f03-1692-4ab6-9f5b-418d8e081b0a');
INSERT INTO public.log VALUES (9, 9, 10, '416c1bc8-11b0-4fac-992f-1ed8216bbcd1');
INSERT INTO public.log VALUES (9, 10, 10, '6f25ef36-1502-486e-8db8-dc47ff8cfb38');
INSERT INTO public.log VALUES (9, 11, 10, '187476a8-3677-4728-ae93-19efea3d6b59');
INSERT INTO public.log VALUES (10, 12, 10, '89979bda-8c8d-4dbc-897a-f48d1be1dad3');
INSERT INTO public.log VALUES (11, 13, 11, '0c111c5d-7bf7-4a1f-b161-6717223fd91f');
INSERT INTO public.log VALUES (12, 14, 12, '4eca3a78-0e74-49c9-a2b6-f646b606fe28');
INSERT INTO public.log VALUES (13, 15, 13, '6256f372-e1d5-407b-839b-0b0fa2b4f1a9');
INSERT INTO public.log VALUES (14, 16, 14, '81e6d188-0dd7-41d5-9373-a94c931bdfd3');
INSERT INTO public.log VALUES (15, 17, 15, '45269d3d-0ee1-494d-8a02-b66a34c4f86c');
INSERT INTO public.log VALUES (16, 18, 16, '9dc11661-fff2-475d-8444-1080d1b85066');
INSERT INTO public.log VALUES (16, 19, 17, 'a6d181c4-4a5c-4d76-a054-8d18a9f61ac3');
INSERT INTO public.log VALUES (16, 20, 17, '46ac7e3c-aba4-4dca-ba32-12fa66d826f6');
INSERT INTO public.log VALUES (16, 21, 17, '7d2ce742-9705-4137-9314-c13bb941edd5');
INSERT INTO public.log VALUES (16, 22, 17, '3fadc6e0-3b99-472d-ae48-25d57ba84f6c');
INSERT INTO public.log VALUES (16, 23, 17, '76b58cd2-42e8-4e7a-8952-bc37ceffc2bd');
INSERT INTO public.log VALUES (16, 24, 17, '2e299c64-582f-4331-9c70-07577e274c52');
INSERT INTO public.log VALUES (16, 25, 17, 'cbc7c49b-44b7-43e7-903c-4c148f2607a6');
INSERT INTO public.setting VALUES ('meta', '\x757365722f726f6f74', '\x0a04726f6f74123c24326124303424585066367246624549596c334555666a624273516b4f4b652e567a6b3152344b686e6935306f72505236496f61664b772e722e4f611a04726f6f742200');
INSERT INTO public.setting VALUES ('meta', '\x726f6c652f6f7264657273', '\x0a066f7264657273121412082f6f72646572732f1a082f6f726465727330');
INSERT INTO public.setting VALUES ('meta', '\x757365722f726561646572', '\x0a06726561646572123c243261243034246473706d657131335866435a44317a3250443455362e7a57366e63373567556948563074787759654e434e2e6245584f66424b76321a066f72646572732200');
INSERT INTO public.setting VALUES ('meta', '\x616363657373', '\x010000000000000007');
INSERT INTO public.sweep VALUES (1, -4353833732327883156, '2026-12-27 11:15:27.055047+00', '2026-12-27 11:15:19.886744+00', 9);
INSERT INTO shard0.event_log VALUES (2, 1, 2, '43339c1e-c1a3-47ed-bf36-c08398fff3ff', '\x0000000000000002000000000000004101000000000000000000000000000000092f6f72646572732f31000000000000000200000000000000020000000000000000000000010000000000000000746561', '{"\\x2f6f72646572732f31"}', '{2}');
INSERT INTO shard0.event_log VALUES (12, 14, 12, '4eca3a78-0e74-49c9-a2b6-f646b606fe28', '\x000000000000000c000000000000004701000000000000000300000000000000092f6f72646572732f310000000000000002000000000000000c0000000000000000000000030000000000000000677265656e2d746561', '{}', '{}');
INSERT INTO shard0.event_log VALUES (13, 15, 13, '6256f372-e1d5-407b-839b-0b0fa2b4f1a9', '\x000000000000000d000000000000001a02000000000000000400000000000000092f6f72646572732f32', '{"\\x2f6f72646572732f32"}', '{-13}');
INSERT INTO shard0.event_log VALUES (14, 16, 14, '81e6d188-0dd7-41d5-9373-a94c931bdfd3', '\x000000000000000e000000000000004801000000000000000000000000000000092f6f72646572732f32000000000000000e000000000000000e00000000000000000000000100000000000000006261636b2d616761696e', '{"\\x2f6f72646572732f32"}', '{14}');
INSERT INTO shard0.event_log VALUES (16, 18, 16, '9dc11661-fff2-475d-8444-1080d1b85066', '\x0000000000000010000000000000001a02000000000000000f00000001000000092f6f72646572732f34', '{"\\x2f6f72646572732f34"}', '{-16}');
INSERT INTO shard0.live VALUES ('\x2f62696e617279', 8, 8, 1, 0, 0, '\x005c7827ff01');
INSERT INTO shard0.past VALUES ('\x2f636f6d7061637465642f68657265', 9, 15, 9, 1, 0, 0, '\x78');
INSERT INTO shard1.event_log VALUES (3, 2, 3, '07f81aa7-b6e2-4382-9e6c-22cdf47f72e2', '\x0000000000000003000000000000004601000000000000000200000000000000092f6f72646572732f310000000000000002000000000000000300000000000000000000000200000000000000006d6f72652d746561', '{}', '{}');
INSERT INTO shard1.event_log VALUES (4, 3, 4, '4cf4d716-86db-4df6-b57e-d15c43c1d723', '\x0000000000000004000000000000004401000000000000000000000000000000092f6f72646572732f32000000000000000400000000000000040000000000000000000000010000000000000000636f66666565', '{"\\x2f6f72646572732f32"}', '{4}');
INSERT INTO shard1.event_log VALUES (5, 4, 5, '8189b1a4-d547-422c-9852-365140e0596b', '\x00000000000000050000000000000041010000000000000000000000000000000b2f676f6e652f6561726c7900000000000000050000000000000005000000000000000000000001000000000000000078', '{"\\x2f676f6e652f6561726c79"}', '{5}');
INSERT INTO shard1.event_log VALUES (6, 5, 6, '22ce8a35-b703-41b3-9a11-934d43429d35', '\x0000000000000006000000000000001c020000000000000005000000000000000b2f676f6e652f6561726c79', '{"\\x2f676f6e652f6561726c79"}', '{-6}');
INSERT INTO shard1.event_log VALUES (7, 6, 7, '468c6609-8f80-4ddf-9abb-4f515479516a', '\x00000000000000070000000000000042010000000000000000000000000000000a2f6d656ec3bc2fe88cb6000000000000000700000000000000070000000000000000000000010000000000000000e29895', '{"\\x2f6d656ec3bc2fe88cb6"}', '{7}');
INSERT INTO shard1.event_log VALUES (8, 7, 8, '7e191288-9142-44ba-819e-938aaeb1608a', '\x0000000000000008000000000000004201000000000000000000000000000000072f62696e617279000000000000000800000000000000080000000000000000000000010000000000000000005c7827ff01', '{"\\x2f62696e617279"}', '{8}');
INSERT INTO shard1.event_log VALUES (9, 8, 9, '9c362f03-1692-4ab6-9f5b-418d8e081b0a', '\x00000000000000090000000000000045010000000000000000000000000000000f2f636f6d7061637465642f6865726500000000000000090000000000000009000000000000000000000001000000000000000078', '{"\\x2f636f6d7061637465642f68657265"}', '{9}');
INSERT INTO shard1.event_log VALUES (10, 12, 10, '89979bda-8c8d-4dbc-897a-f48d1be1dad3', '\x000000000000000a0000000000000046010000000000000000000000000000000b2f73657373696f6e732f61000000000000000a000000000000000a0000000000000000000000016949622f2ff655726c6561736564', '{"\\x2f73657373696f6e732f61"}', '{10}');
INSERT INTO shard1.event_log VALUES (11, 13, 11, '0c111c5d-7bf7-4a1f-b161-6717223fd91f', '\x000000000000000b0000000000000046010000000000000000000000000000000b2f73657373696f6e732f62000000000000000b000000000000000b0000000000000000000000016949622f2ff655726c6561736564', '{"\\x2f73657373696f6e732f62"}', '{11}');
INSERT INTO shard1.event_log VALUES (15, 17, 15, '45269d3d-0ee1-494d-8a02-b66a34c4f86c', '\x000000000000000f000000000000004601000000000000000000000000000000092f6f72646572732f33000000000000000f000000000000000f0000000000000000000000010000000000000000746f676574686572000000000000000f000000010000004601000000000000000000000000000000092f6f72646572732f34000000000000000f000000000000000f0000000100000000000000010000000000000000746f676574686572000000000000000f0000000200000020020000000000000009000000000000000f2f636f6d7061637465642f68657265', '{"\\x2f6f72646572732f33","\\x2f6f72646572732f34","\\x2f636f6d7061637465642f68657265"}', '{15,15,-15}');
INSERT INTO shard1.live VALUES ('\x2f6d656ec3bc2fe88cb6', 7, 7, 1, 0, 0, '\xe29895');
INSERT INTO shard1.live VALUES ('\x2f73657373696f6e732f61', 10, 10, 1, 7586703002089969010, 0, '\x6c6561736564');
INSERT INTO shard1.live VALUES ('\x2f73657373696f6e732f62', 11, 11, 1, 7586703002089969010, 0, '\x6c6561736564');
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
