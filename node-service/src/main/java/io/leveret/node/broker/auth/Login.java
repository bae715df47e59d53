package io.leveret.node.broker.auth;

import io.leveret.model.UserName;

/** An authenticated user. */
public record Login(UserName user) {}
