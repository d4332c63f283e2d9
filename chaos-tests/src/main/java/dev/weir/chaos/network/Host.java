package dev.weir.chaos.network;

/** A virtual host: its network namespace and IP address. */
record Host(NetworkNamespace place, String address) {}
