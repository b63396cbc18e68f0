//! A server's instance lists, merged from Distro's clients and Raft's instances and metadata (`ServiceStorage`).

use distro::ClientId;
use litemap::LiteMap;
use machines::key_value::Word;
use services::Address;

use super::Server;
use super::push::Topic;
use crate::client::registry::SERVICE;
use crate::naming::{Instance, ServiceInfo};
use crate::{Ctx, Output, errors};

/// The instance lists that a server serves.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Registry {
    /// The instances of each service, sorted by address.
    pub services: LiteMap<Word, Vec<Instance>>,
    /// The last Raft entry that `services` reflects.
    pub applied: u64,
    /// The persistent services that log entries have registered since the server started. With the seeded bug
    /// `index_lost`, only these are listed.
    indexed: LiteMap<Word, ()>,
}

impl Server {
    pub fn instance(&self, service: &str, address: &str) -> Option<&Instance> {
        self.registry.services.get(service)?.iter().find(|instance| *instance.address == *address)
    }

    /// The instance list that clients get.
    pub fn service_info(&self, service: &Word) -> ServiceInfo {
        let instances = self.registry.services.get(service).map_or(&[][..], Vec::as_slice);
        ServiceInfo::new(instances, self.config.protect_threshold)
    }

    /// Registers an ephemeral instance of a client for which this server is responsible.
    pub(super) fn register(
        &mut self,
        id: ClientId,
        service: Word,
        instance: Instance,
        ctx: &mut Ctx<'_>,
    ) -> Result<(), &'static str> {
        let Some(mut data) = self.distro.clients.get(&id).map(|client| client.data.clone()) else { return Ok(()) };
        if !data.contains_key(&service) && !self.service_types.get_or_create(&service, false, ctx.wall()) {
            return Err(errors::SERVICE_IS_PERSISTENT);
        }
        data.insert(service, instance);
        self.with_distro(|distro, ctx| distro.publish(id, data, ctx), ctx);
        Ok(())
    }

    pub(super) fn deregister(&mut self, id: ClientId, service: &Word, address: &Word, ctx: &mut Ctx<'_>) {
        let Some(mut data) = self.distro.clients.get(&id).map(|client| client.data.clone()) else { return };
        data.retain(|other, instance| other != service || instance.address != *address);
        self.with_distro(|distro, ctx| distro.publish(id, data, ctx), ctx);
    }

    /// Rebuilds the instance lists and schedules a push for each one that changed.
    pub(super) fn refresh_registry(&mut self, ctx: &mut Ctx<'_>) {
        for service in self.raft.machine.registered_services.drain(..) {
            self.service_types.get_or_create(&service, true, ctx.wall());
            self.registry.indexed.insert(service, ());
        }
        self.refresh_service_types(ctx);
        self.registry.applied = self.raft.applied;
        let services = self.merge_instances();
        let before = std::mem::replace(&mut self.registry.services, services);
        let after = &self.registry.services;
        let updated = after.keys().filter(|service| before.get(*service) != after.get(*service));
        let removed = before.keys().filter(|service| !after.contains_key(*service));
        for service in updated.chain(removed).cloned().collect::<Vec<Word>>() {
            if *service == *SERVICE {
                self.report_dropped(before.get(&service), ctx);
            }
            for connection in self.connections.iter_mut().filter(|connection| connection.subscribed.contains(&service))
            {
                connection.add_push(Topic::Service(service.clone()), true, ctx.monotonic());
            }
            self.set_push_timer(ctx);
        }
    }

    fn refresh_service_types(&mut self, ctx: &Ctx<'_>) {
        let persistent = self.raft.machine.instances.keys().map(|(service, _)| (service, true));
        let ephemeral = self.distro.clients.values().flat_map(|client| client.data.keys());
        let instances: Vec<(&Word, bool)> = persistent.chain(ephemeral.map(|service| (service, false))).collect();
        self.service_types.refresh(&instances, ctx.wall());
    }

    fn merge_instances(&self) -> LiteMap<Word, Vec<Instance>> {
        let mut services: LiteMap<Word, Vec<Instance>> = LiteMap::new();
        let ephemeral = self.distro.clients.values().flat_map(|client| client.data.iter());
        let is_indexed = |service: &Word| !self.config.bugs.index_lost || self.registry.indexed.contains_key(service);
        let persistent = self.raft.machine.instances.iter().map(|((service, _), instance)| (service, instance));
        for (service, instance) in ephemeral.chain(persistent.filter(|(service, _)| is_indexed(service))) {
            let list = services.entry(service.clone()).or_default();
            // Two connections of one client register the same address. It is healthy if either is.
            match list.iter_mut().find(|other| other.address == instance.address) {
                Some(other) => other.is_healthy |= instance.is_healthy,
                None => list.insert(list.partition_point(|other| other < instance), instance.clone()),
            }
        }
        for ((service, address), metadata) in &self.raft.machine.metadata {
            for instance in
                services.get_mut(service).into_iter().flatten().filter(|instance| instance.address == *address)
            {
                (instance.is_enabled, instance.weight) = (metadata.is_enabled, metadata.weight);
            }
        }
        services
    }

    /// Reports to the ghost the instances of the callers' service that this server has stopped listing.
    fn report_dropped(&self, before: Option<&Vec<Instance>>, ctx: &mut Ctx<'_>) {
        let is_listed = |instance: &Instance| instance.is_healthy && instance.is_enabled;
        for instance in before.into_iter().flatten().filter(|instance| is_listed(instance)) {
            let is_dropped = !self.instance(SERVICE, &instance.address).is_some_and(is_listed);
            if let Some(address) = Address::parse(&instance.address).filter(|_| is_dropped) {
                ctx.output(Output::Dropped(address));
            }
        }
    }
}
