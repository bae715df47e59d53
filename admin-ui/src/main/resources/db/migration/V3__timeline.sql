-- Release 1.0.0 can still use the table: each new column may be null, or has a default. Its rows have no topic.
alter table change_made add column entry_id varchar(36);
alter table change_made add column topic varchar(100);
alter table change_made add column node varchar(2000) default '' not null;
alter table change_made add column queues_json text;
alter table change_made add column listed_at timestamp with time zone default current_timestamp not null;
update change_made set listed_at = made_at;

create unique index change_made_entry on change_made (entry_id);
create index change_made_newest on change_made (listed_at desc, id desc);
create index change_made_topic on change_made (topic, listed_at desc);
